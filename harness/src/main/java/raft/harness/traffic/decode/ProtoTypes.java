package raft.harness.traffic.decode;

import com.google.common.base.Suppliers;

import org.jspecify.annotations.Nullable;

import raft.harness.traffic.decode.ProtoFile.Enumeration;
import raft.harness.traffic.decode.ProtoFile.Message;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the type of a protobuf message outside gRPC. Its bytes do not name it, and a vote can look
 * like an append. So a message counts as read only if one type is left.
 */
final class ProtoTypes {
    private static final Pattern ANSWER = Pattern.compile("(response|reply|result|resp|res|ack)$");
    private static final Pattern FILLERS =
            Pattern.compile("request|req$|args$|message|msg|type|rpc|proto$|^(raft|log)");

    /** A message, with its name in the form of {@link #stem}. */
    private record Known(Message type, String stem, boolean isOutermost, boolean isEnvelope) {}

    private final Protos protos;
    private final Supplier<List<Known>> known = Suppliers.memoize(this::list);

    ProtoTypes(Protos protos) {
        this.protos = protos;
    }

    boolean isEmpty() {
        return known.get().isEmpty();
    }

    private <T> Stream<T> declared(Class<T> sort) {
        return protos.files().stream()
                .flatMap(file -> file.types().values().stream())
                .filter(sort::isInstance)
                .map(sort::cast);
    }

    private List<Known> list() {
        Set<ProtoFile.Type> inner =
                declared(Message.class)
                        .flatMap(owner -> parts(owner).filter(part -> !part.equals(owner)))
                        .collect(Collectors.toSet());
        return declared(Message.class)
                .map(type ->
                        new Known(
                                type,
                                stem(type.simpleName()),
                                !inner.contains(type),
                                isEnvelope(type)))
                .toList();
    }

    private Stream<ProtoFile.Type> parts(Message owner) {
        return owner.fields().values().stream()
                .map(field -> protos.type(owner, field))
                .filter(Objects::nonNull);
    }

    /**
     * An envelope has a choice of at least the four messages of Raft, or a type that can name them.
     */
    private boolean isEnvelope(Message type) {
        return parts(type).filter(Message.class::isInstance).count() >= 4
                || type.fields().values().stream()
                        .anyMatch(field ->
                                field.name().matches("(?i).*(type|kind)")
                                        && protos.type(type, field) instanceof Enumeration kinds
                                        && kinds.names().size() >= 4);
    }

    /** Returns the same for "/raft/request_vote", "MSG_VOTE" and "VoteRequest". */
    private static String stem(String name) {
        String plain =
                name.replaceFirst(".*[/.]", "").toLowerCase(Locale.ROOT).replaceAll("[^a-z]", "");
        String topic =
                FILLERS.matcher(plain)
                        .replaceAll("")
                        .replace("entries", "entry")
                        .replace("appendentry", "append");
        return ANSWER.matcher(topic).replaceFirst("answer");
    }

    /** Returns the names that the enums of the project have for a number. */
    List<String> constants(long number) {
        return declared(Enumeration.class)
                .map(type -> type.names().get((int) number))
                .filter(Objects::nonNull)
                .toList();
    }

    /** Returns what may name the request or the answer at a path of HTTP. */
    List<String> namesAt(String path, boolean isRequest) {
        List<String> ofMethods =
                protos.files().stream()
                        .flatMap(file -> file.methods().values().stream())
                        .filter(method -> stem(method.name()).equals(stem(path)))
                        .map(method -> isRequest ? method.request() : method.answer())
                        .toList();
        return ofMethods.isEmpty() ? List.of(path + (isRequest ? "" : "response")) : ofMethods;
    }

    /** Reads bytes with a type that one of these words names. Returns null if none fits. */
    @Nullable Decoded readNamed(byte[] bytes, List<String> names) {
        List<String> stems =
                names.stream().map(ProtoTypes::stem).filter(stem -> !stem.isEmpty()).toList();
        return only(bytes, readings(bytes, one -> stems.contains(one.stem)));
    }

    /** The same, but any outermost type may stand in. */
    @Nullable Decoded read(byte[] bytes, List<String> names) {
        Decoded named = readNamed(bytes, names);
        if (named != null) {
            return named;
        }
        List<Protobuf> envelopes = readings(bytes, one -> one.isOutermost && one.isEnvelope);
        return only(bytes, envelopes.isEmpty() ? readings(bytes, Known::isOutermost) : envelopes);
    }

    private List<Protobuf> readings(byte[] bytes, Predicate<Known> isWanted) {
        return known.get().stream()
                .filter(isWanted)
                .map(one -> Protobuf.read(bytes, one.type, protos))
                .filter(one -> one != null && one.fitsExactly())
                .toList();
    }

    private static @Nullable Decoded only(byte[] bytes, List<Protobuf> readings) {
        List<Protobuf> best = Ranking.best(readings, Protobuf::fieldCount);
        if (best.isEmpty()) {
            return null;
        }
        Protobuf first = best.getFirst();
        for (Protobuf other : best) {
            if (!other.body.equals(first.body) || !other.type.name().equals(first.type.name())) {
                return Decoded.unread(
                        bytes,
                        "a message fits both %s and %s; %s"
                                .formatted(first.type.name(), other.type.name(), Decoded.REMEDY));
            }
        }
        return first.decoded().inCall(first.type.simpleName(), Decoded.Part.UNKNOWN, -1);
    }
}
