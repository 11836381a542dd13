package raft.shell.drive;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import raft.base.Bytes;
import raft.base.Refusal;
import raft.client.Consistency;
import raft.client.Credentials;
import raft.client.Member;
import raft.client.Reply;
import raft.client.Request;
import raft.client.Result;
import raft.client.SessionClient;
import raft.shell.command.DurationOption;
import raft.shell.command.ExitStatus;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;

/** {@code ./raft client}: one request to any running cluster that speaks the client protocol. */
@Command(
        name = "client",
        mixinStandardHelpOptions = true,
        header = "Use and administer a running cluster of the lab's nodes",
        description = {
            "Send one request to a running cluster. The client finds the leader and retries until"
                + " the outcome is certain or the time is up. A write takes effect at most once. An"
                + " administrative request is not repeated if it may have been executed."
        },
        footer = {
            "Requests:",
            "  get KEY, put KEY VALUE, cas KEY OLD NEW, delete KEY, append KEY ELEMENT,",
            "  increment KEY DELTA, list [PREFIX], members, add-learner ID PEER_HOST:PORT,",
            "  promote ID, remove ID, transfer [ID]",
            "  snapshot, elect: the first endpoint takes a snapshot or starts an election",
            "If the comparison of a cas fails, the exit status is 1.",
            "Examples:",
            "  ./raft client --endpoints n1=10.0.0.1:7101 put color red",
            "  ./raft client --endpoints n1=10.0.0.1:7101,n2=10.0.0.2:7101 transfer n2"
        })
public final class ClientCommand implements Callable<Integer> {
    private static final int LIST_KEYS = 1000;

    /** The names of the requests, for tab completion. */
    static final class RequestNames implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return List.of(
                            "get",
                            "put",
                            "cas",
                            "delete",
                            "append",
                            "increment",
                            "list",
                            "members",
                            "add-learner",
                            "promote",
                            "remove",
                            "transfer",
                            "snapshot",
                            "elect")
                    .iterator();
        }
    }

    @Option(
            names = "--endpoints",
            required = true,
            split = ",",
            paramLabel = "ID=HOST:PORT",
            description =
                    "the nodes' client addresses, separated by commas (required); the client"
                            + " contacts only these nodes, so the list must include the leader")
    private List<String> endpoints = List.of();

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            description = "longest wait for the answer, including retries (default: 10s)",
            converter = DurationOption.class)
    private java.time.Duration timeout = java.time.Duration.ofSeconds(10);

    @Option(
            names = "--tls-cert",
            paramLabel = "FILE",
            description = "your certificate with its chain, PEM")
    private @Nullable Path certificate;

    @Option(
            names = "--tls-key",
            paramLabel = "FILE",
            description = "the key of your certificate, PEM (PKCS #8)")
    private @Nullable Path key;

    @Option(
            names = "--tls-ca",
            paramLabel = "FILE",
            description = "the authority that signed the nodes' certificates, PEM")
    private @Nullable Path authorities;

    @Parameters(
            arity = "1..*",
            paramLabel = "REQUEST",
            description = "a request and its arguments, see below",
            completionCandidates = RequestNames.class)
    private List<String> words = List.of();

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Override
    public Integer call() {
        Request request = request();
        try (SessionClient client = new SessionClient(addresses(), credentials())) {
            return told(client.call(request, Math.max(1, timeout.toMillis())));
        }
    }

    private Map<String, InetSocketAddress> addresses() {
        Map<String, InetSocketAddress> addresses = new LinkedHashMap<>();
        for (String node : endpoints) {
            int equals = node.indexOf('=');
            int colon = node.lastIndexOf(':');
            if (equals < 1
                    || colon < equals + 2
                    || !node.substring(colon + 1).matches("\\d{1,5}")) {
                throw bad("invalid endpoint '" + node + "'; write ID=HOST:PORT");
            }
            int port = Integer.parseInt(node.substring(colon + 1));
            if (port < 1 || port > 65_535) {
                throw bad("invalid port " + port + "; write 1 to 65535");
            }
            addresses.put(
                    node.substring(0, equals).strip(),
                    new InetSocketAddress(node.substring(equals + 1, colon), port));
        }
        return addresses;
    }

    private @Nullable Credentials credentials() {
        Path own = certificate;
        Path secret = key;
        Path signers = authorities;
        if (own == null && secret == null && signers == null) {
            return null;
        }
        if (own == null || secret == null || signers == null) {
            throw bad("TLS needs all of --tls-cert, --tls-key and --tls-ca");
        }
        try {
            return Credentials.load(own, secret, signers);
        } catch (IOException e) {
            throw bad(String.valueOf(e.getMessage()));
        }
    }

    private Request request() {
        try {
            return switch (words.getFirst()) {
                case "get" -> new Request.Get(bytes(1, 2));
                case "put" -> new Request.Put(bytes(1, 3), bytes(2, 3));
                case "cas" -> new Request.Cas(bytes(1, 4), bytes(2, 4), bytes(3, 4));
                case "delete" -> new Request.Delete(bytes(1, 2));
                case "append" -> new Request.Append(bytes(1, 3), bytes(2, 3));
                case "increment" -> new Request.Increment(bytes(1, 3), Long.parseLong(word(2, 3)));
                case "list" ->
                        new Request.ListKeys(
                                words.size() == 1 ? Bytes.EMPTY : bytes(1, 2),
                                Bytes.EMPTY,
                                LIST_KEYS,
                                Consistency.LINEARIZABLE);
                case "members" -> withoutArguments(new Request.Admin.ReadConfiguration());
                case "add-learner" -> new Request.Admin.AddLearner(word(1, 3), word(2, 3));
                case "promote" -> new Request.Admin.Promote(word(1, 2));
                case "remove" -> new Request.Admin.Remove(word(1, 2));
                case "transfer" ->
                        new Request.Admin.TransferLeadership(words.size() == 1 ? null : word(1, 2));
                case "snapshot" -> withoutArguments(new Request.Admin.TakeSnapshot());
                case "elect" -> withoutArguments(new Request.Admin.StartElection());
                default -> throw bad("unknown request '" + words.getFirst() + "'; see --help");
            };
        } catch (NumberFormatException e) {
            throw bad("invalid delta '" + words.get(2) + "'; write a whole number");
        } catch (IllegalArgumentException e) {
            throw bad(String.valueOf(e.getMessage()));
        }
    }

    private Request withoutArguments(Request request) {
        if (words.size() > 1) {
            throw bad(
                    words.getFirst()
                            + " takes no arguments, but got '"
                            + words.get(1)
                            + "'; see --help");
        }
        return request;
    }

    private Bytes bytes(int index, int count) {
        return Bytes.ofText(word(index, count));
    }

    private String word(int index, int count) {
        if (words.size() != count) {
            String needed = count == 2 ? "1 argument" : (count - 1) + " arguments";
            throw bad(words.getFirst() + " needs " + needed + "; see --help");
        }
        return words.get(index);
    }

    private ParameterException bad(String sentence) {
        return new ParameterException(spec.commandLine(), sentence);
    }

    private int told(Reply reply) {
        return switch (reply) {
            case Reply.Ok(Result result, _, _) -> {
                spec.commandLine().getOut().println(text(result));
                yield result instanceof Result.CompareFailed
                        ? ExitStatus.VIOLATION
                        : ExitStatus.VALID;
            }
            case Reply.Refused(Refusal reason, _, String message) -> {
                say(
                        "the request was not executed ("
                                + reason.name().toLowerCase(java.util.Locale.ROOT).replace('_', '-')
                                + "): "
                                + message);
                yield ExitStatus.FAILURE;
            }
            case Reply.Unknown(String message) -> {
                say("the request may or may not have been executed: " + message);
                yield ExitStatus.UNKNOWN;
            }
        };
    }

    private void say(String sentence) {
        spec.commandLine().getErr().println("raft: " + sentence);
    }

    private static String text(Result result) {
        return switch (result) {
            case Result.Done() -> "ok";
            case Result.Found(Bytes value) -> value.text();
            case Result.Absent() -> "(absent)";
            case Result.CompareFailed() -> "compare failed";
            case Result.Number(long number) -> Long.toString(number);
            case Result.Versioned(long version, Bytes value) -> value.text() + " (" + version + ")";
            case Result.Elements(List<Bytes> elements) -> lines(elements);
            case Result.Held(long token, Bytes owner) -> owner.text() + " holds it, token " + token;
            case Result.Keys(List<Bytes> keys, boolean more) -> lines(keys) + (more ? "\n…" : "");
            case Result.Configuration(long index, boolean committed, List<Member> members) ->
                    members.stream()
                            .map(member ->
                                    member.id()
                                            + " "
                                            + member.peerAddress()
                                            + (member.voter() ? " voter" : " learner"))
                            .collect(Collectors.joining("\n"));
        };
    }

    private static String lines(List<Bytes> all) {
        return all.stream().map(Bytes::text).collect(Collectors.joining("\n"));
    }
}
