package raft.harness.traffic.decode;

import raft.harness.support.files.JsonStrings;
import raft.harness.traffic.decode.Connection.Side;

import java.util.List;

/**
 * Replaces secret tokens in messages before the rules see them.
 *
 * <p>The rules compare entries and IDs. So each token has a mask of its own, and the list never
 * changes: an entry that is masked only the second time would look like another entry.
 */
record TokenFilter(List<String> tokens, Connection.Listener listener)
        implements Connection.Listener {
    @Override
    public void message(Side sender, Decoded message) {
        Decoded masked = message.withBody(JsonStrings.map(message.body(), this::mask));
        listener.message(
                sender, masked.inCall(mask(message.label()), message.part(), message.exchange()));
    }

    @Override
    public void unreadable(Side sender, String why) {
        listener.unreadable(sender, mask(why));
    }

    private String mask(String text) {
        String masked = text;
        for (int i = 0; i < tokens.size(); i++) {
            masked = masked.replace(tokens.get(i), "***" + "*".repeat(i));
        }
        return masked;
    }
}
