package raft.harness.traffic.decode;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.PrivateEncoding;
import raft.harness.traffic.decode.Connection.Side;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Chooses the decoder for each connection and each datagram, from the bytes alone. */
public final class Decoders {
    private final @Nullable PrivateEncoding own;
    private final Payloads payloads;
    private final Backlog backlog = new Backlog();
    private final List<String> tokens;

    /**
     * @param projects folders that may hold the program's .proto files
     * @param own the user's decoder
     */
    public Decoders(List<Path> projects, @Nullable PrivateEncoding own) {
        this(projects, own, List.of());
    }

    /** Creates decoders that mask these secret tokens in each message. */
    public Decoders(List<Path> projects, @Nullable PrivateEncoding own, List<String> tokens) {
        this.tokens = List.copyOf(tokens);
        this.own = own;
        this.payloads = new Payloads(own, new Protos(projects));
    }

    /** Returns the memory that all connections share. */
    public Backlog backlog() {
        return backlog;
    }

    /** Starts to read a new TCP connection. One thread at a time may use the connection. */
    public Connection open(Connection.Listener listener) {
        Link link = new Link();
        return new Both(stream(Side.CALLER, link, listener), stream(Side.LISTENER, link, listener));
    }

    /** Reads one UDP datagram. Its messages come from the side {@code CALLER}. */
    public void datagram(byte[] bytes, Connection.Listener listener) {
        Direction.Group values =
                (buffer, at) -> valueReaders(() -> new Input(buffer, at), new Link());
        Direction.Group others =
                (buffer, at) ->
                        otherReaders(
                                buffer,
                                at,
                                List.of(
                                        new ProtobufReader(
                                                new Input(buffer, at),
                                                ProtobufReader.WHOLE,
                                                payloads.types)));
        Direction direction =
                new Direction(
                        Side.CALLER,
                        List.of(values, this::ownReader, others),
                        backlog,
                        filtered(listener));
        guarded(
                direction,
                () -> {
                    direction.read(bytes, 0, bytes.length);
                    direction.close();
                });
    }

    private Direction stream(Side side, Link link, Connection.Listener listener) {
        Direction.Group plain =
                (buffer, at) -> streamReaders(() -> new Input(buffer, at), side, link);
        Direction.Group others =
                (buffer, at) ->
                        otherReaders(
                                buffer, at, at == 0 ? greetedReaders(buffer, link) : List.of());
        return new Direction(
                side, List.of(plain, this::ownReader, others), backlog, filtered(listener));
    }

    private Connection.Listener filtered(Connection.Listener listener) {
        return new NestedValues(
                payloads.types, tokens.isEmpty() ? listener : new TokenFilter(tokens, listener));
    }

    private List<Reader> streamReaders(Supplier<Input> inputs, Side side, Link link) {
        if (side == Side.LISTENER && link.hasTypedCalls) {
            return List.of(new TypedCallReader(inputs.get(), side, link));
        }
        List<Reader> readers = new ArrayList<>();
        readers.add(new HttpReader(inputs.get(), side, link, payloads));
        readers.add(new Http2Reader(inputs.get(), side, link, payloads));
        readers.add(new ZmtpReader(inputs.get(), payloads));
        readers.addAll(valueReaders(inputs, link));
        readers.add(new HandshakeReader(inputs.get(), payloads));
        if (side == Side.CALLER) {
            readers.add(new TypedCallReader(inputs.get(), side, link));
        }
        return List.copyOf(readers);
    }

    private List<Reader> valueReaders(Supplier<Input> inputs, Link link) {
        List<Reader> readers = new ArrayList<>();
        if (own != null && own.exists()) {
            readers.add(new PrivateReader(inputs.get(), own));
        }
        for (Prefix prefix : Prefix.ALL) {
            readers.add(new PrefixedReader(inputs.get(), prefix, payloads));
        }
        readers.add(new BareReader(inputs.get(), link));
        readers.add(new GobReader(inputs.get()));
        return readers;
    }

    private List<Reader> ownReader(Buffer buffer, long position) {
        return own == null
                ? List.of()
                : List.of(new PrivateReader(new Input(buffer, position), own));
    }

    /** Returns the readers that must guess more than the plain ones. */
    private List<Reader> otherReaders(Buffer buffer, long position, List<Reader> more) {
        List<Reader> readers = new ArrayList<>();
        readers.add(new HeaderScout(new Input(buffer, position), payloads));
        readers.addAll(more);
        if (position == 0 && !payloads.types.isEmpty()) {
            for (Prefix prefix : ProtobufReader.PREFIXES) {
                readers.add(new ProtobufReader(new Input(buffer, 0), prefix, payloads.types));
            }
        }
        return readers;
    }

    private List<Reader> greetedReaders(Buffer buffer, Link link) {
        List<Reader> readers = new ArrayList<>();
        for (Greeting greeting : Greeting.ALL) {
            for (Reader rest : valueReaders(() -> new Input(buffer, 0), link)) {
                readers.add(new GreetedReader(greeting, rest));
            }
        }
        return readers;
    }

    /** Keeps a defect in this package or in the listener from ending the caller's thread. */
    private static void guarded(Direction direction, Runnable work) {
        try {
            work.run();
        } catch (RuntimeException | StackOverflowError e) {
            direction.fail("the lab failed to handle it: " + e);
        }
    }

    private record Both(Direction fromCaller, Direction fromListener) implements Connection {
        @Override
        public void read(Side sender, byte[] bytes, int from, int length) {
            guarded(of(sender), () -> of(sender).read(bytes, from, length));
        }

        @Override
        public void closed(Side sender) {
            guarded(of(sender), of(sender)::close);
        }

        private Direction of(Side sender) {
            return sender == Side.CALLER ? fromCaller : fromListener;
        }
    }
}
