package raft.harness.traffic.decode;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;

import raft.harness.support.files.Secrets;

import java.util.ArrayList;
import java.util.List;

final class TokenFilterTest {
    @Test
    void tokensStayDistinctAndWordsOfRaftStayReadable() {
        var secrets = new Secrets();
        List.of("long-token-1", "token-22", "heartbeat", "12345678", "term").forEach(secrets::add);
        var decoders = new Decoders(List.of(), null, secrets.tokens());
        secrets.add("late-token-3");
        String message =
                """
                {"type":"heartbeat","term":"12345678","ops":["%s","%s","late-token-3"]}\
                """;
        List<String> seen = new ArrayList<>();

        decoders.datagram(
                message.formatted("long-token-1", "token-22").getBytes(UTF_8),
                new Connection.Listener() {
                    @Override
                    public void message(Connection.Side sender, Decoded decoded) {
                        seen.add(decoded.body().toString());
                    }

                    @Override
                    public void unreadable(Connection.Side sender, String why) {
                        seen.add(why);
                    }
                });

        assertThat(seen).containsExactly(message.formatted("***", "****"));
    }
}
