package raft.harness.support.files;

import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.TokenStreamContext;
import tools.jackson.core.util.JsonParserDelegate;

import java.util.ArrayList;
import java.util.List;

/**
 * A parser that notices each fraction that is read as a whole number. Releases have accepted such
 * files, so they get a warning and no refusal.
 */
final class CutFractions extends JsonParserDelegate {
    private static final int NAMED_MAX = 5;

    private final List<String> cuts = new ArrayList<>();

    CutFractions(JsonParser parser) {
        super(parser);
    }

    @Override
    public int getValueAsInt() {
        int whole = super.getValueAsInt();
        notice(whole);
        return whole;
    }

    @Override
    public long getValueAsLong() {
        long whole = super.getValueAsLong();
        notice(whole);
        return whole;
    }

    private void notice(long whole) {
        if (hasToken(JsonToken.VALUE_NUMBER_FLOAT) && getDoubleValue() % 1 != 0) {
            String field = place(streamReadContext());
            cuts.add("%s is %s, but counts as %d".formatted(field, getDoubleValue(), whole));
        }
    }

    private static String place(TokenStreamContext context) {
        TokenStreamContext parent = context.getParent();
        if (parent == null || parent.inRoot()) {
            return context.currentName();
        }
        return context.inArray()
                ? place(parent) + "[" + context.getCurrentIndex() + "]"
                : place(parent) + "." + context.currentName();
    }

    /** Warns of the fractions that were cut so far. */
    void warn(String file) {
        for (String cut : cuts.subList(0, Math.min(NAMED_MAX, cuts.size()))) {
            FileWarnings.warn(file + ": the field " + cut + "; write a whole number");
        }
        if (cuts.size() > NAMED_MAX) {
            FileWarnings.warn(file + ": " + cuts.size() + " fields in all lose their fractions");
        }
    }
}
