package raft.harness.clients.protocol;

import org.jspecify.annotations.Nullable;

import raft.base.Refusal;
import raft.client.Credentials;
import raft.client.Reply;
import raft.client.Request;
import raft.client.Result;
import raft.harness.faults.FaultOutcome;
import raft.harness.faults.FaultOutcome.Status;
import raft.harness.faults.Findings;
import raft.harness.system.network.ClientNetwork;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Locale;
import java.util.Map;

/** Sends the administrative requests of our client protocol, each on its own connection. */
public final class AdminClient {

    /** A server's answer, or the reason why there is none. */
    record Answer(@Nullable Result result, @Nullable Refusal refusal, String words) {
        boolean ok() {
            return result != null;
        }

        FaultOutcome outcome() {
            return Findings.of(
                    refusal == Refusal.UNSUPPORTED ? Status.SKIPPED : Status.INDETERMINATE, words);
        }
    }

    private final Map<String, InetSocketAddress> clients;
    private final @Nullable Credentials credentials;
    private final ClientNetwork network;

    /**
     * @param credentials TLS credentials, or null to connect without TLS
     */
    public AdminClient(
            Map<String, InetSocketAddress> clients,
            @Nullable Credentials credentials,
            ClientNetwork network) {
        this.network = network;
        this.clients = Map.copyOf(clients);
        this.credentials = credentials;
    }

    Answer ask(String node, Request.Admin request) {
        InetSocketAddress address = clients.get(node);
        if (address == null) {
            return new Answer(null, null, "there is no node " + node);
        }
        try {
            return switch (SingleCall.reply(network, node, address, credentials, request)) {
                case Reply.Ok(Result result, long _, long _) ->
                        new Answer(result, null, String.valueOf(result));
                case Reply.Refused(Refusal reason, String _, String message) ->
                        new Answer(
                                null,
                                reason,
                                node
                                        + " refused ("
                                        + reason.name().toLowerCase(Locale.ROOT)
                                        + "): "
                                        + message);
                case Reply.Unknown(String message) ->
                        new Answer(null, null, node + " does not know the outcome: " + message);
            };
        } catch (IOException e) {
            return new Answer(null, null, node + " did not answer: " + e.getMessage());
        }
    }
}
