package raft.harness.messages;

import raft.harness.judge.Overheard;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Tells the user what the lab has understood of the messages, and drafts the missing names. */
public final class Understanding {
    private static final int SAMPLES_MAX = 24;
    private static final String UNCONFIRMED =
            "the lab did not find or confirm their fields; name them in "
                    + Names.FILE
                    + ", which 'raft init' drafts";

    private final Names names;
    private final Reading reading;

    /** One message of each form, by its type and the names of its fields. */
    private final Map<List<Object>, Said> samples = new LinkedHashMap<>();

    private long messageCount;

    private long firstMillis;
    private long lastMillis;
    private boolean wasCalm;

    /** For how long all rules were on. */
    private long checkedMillis;

    Understanding(Names names, Reading reading) {
        this.names = names;
        this.reading = reading;
    }

    void see(Said said) {
        messageCount++;
        if (messageCount == 1 || (wasCalm && !reading.isCalm())) {
            firstMillis = said.millis;
            lastMillis = said.millis;
            checkedMillis = 0;
            wasCalm = reading.isCalm();
        }
        // Findings about candidates wait for their confirmation, so a late one loses nothing.
        if (reading.isOn(Aspect.VOTES)
                && reading.isOn(Aspect.COMMITS)
                && reading.isOn(Aspect.COMPLETE)
                && reading.isOn(Aspect.MEMBERS)) {
            checkedMillis += Math.max(0, said.millis - lastMillis);
        }
        lastMillis = Math.max(lastMillis, said.millis);

        List<Object> form = List.of(said.label, said.type, said.kind, said.body.size());
        Said before = samples.get(form);
        // An append with entries shows more names than a heartbeat.
        if (before == null
                ? samples.size() < SAMPLES_MAX
                : !isComplete() && isRicher(said, before)) {
            samples.put(form, said);
        }
    }

    private static boolean isRicher(Said one, Said other) {
        return hasList(one) && !hasList(other);
    }

    private static boolean hasList(Said said) {
        return said.body.valueStream().anyMatch(value -> value.isArray() && !value.isEmpty());
    }

    private static Stream<Aspect> aspects() {
        return Stream.of(Aspect.values()).filter(Aspect::needsConfirmation);
    }

    /** Returns whether the names of all fields are known and confirmed. */
    private boolean isComplete() {
        for (Aspect aspect : Aspect.values()) {
            if (aspect.needsConfirmation() && !reading.isOn(aspect)) {
                return false;
            }
        }
        return true;
    }

    public long messageCount() {
        return messageCount;
    }

    /**
     * @param problem why data could not be decoded, or ""
     */
    Overheard.Reading summary(List<String> encodings, String problem) {
        boolean isDeaf = samples.values().stream().noneMatch(Said::isOfRaft) && !problem.isEmpty();
        return new Overheard.Reading(
                encodings,
                messageCount,
                aspects().filter(reading::isOn).map(aspect -> aspect.words).toList(),
                isDeaf || (messageCount == 0 && reading.whyOff(Aspect.LEADERS).isEmpty())
                        ? List.of(
                                "any rule, because "
                                        + (isDeaf ? problem : "the lab saw no message"))
                        : unchecked(),
                reading.isOn(Aspect.CANDIDATES)
                        ? (double) checkedMillis / Math.max(1, lastMillis - firstMillis)
                        : 0,
                List.of(),
                List.of(),
                List.of(),
                List.of());
    }

    /** Returns, for each group of rules that is off, why, and how to turn it on. */
    private List<String> unchecked() {
        if (!reading.isOn(Aspect.LEADERS)) {
            String why = reading.whyOff(Aspect.LEADERS);
            return List.of("any rule, because " + (why.isEmpty() ? UNCONFIRMED : why));
        }
        Map<String, List<String>> byReason = new LinkedHashMap<>();
        for (Aspect aspect : Aspect.values()) {
            String why = reading.whyOff(aspect);
            if (why.isEmpty() && aspect.needsConfirmation() && !reading.isOn(aspect)) {
                why = UNCONFIRMED;
            }
            if (!why.isEmpty() && aspect != Aspect.EXACT_COMMITS) {
                byReason.computeIfAbsent(why, _ -> new ArrayList<>()).add(subject(aspect));
            }
        }
        return byReason.entrySet().stream()
                .map(one -> String.join(", ", one.getValue()) + ", because " + one.getKey())
                .toList();
    }

    private static String subject(Aspect aspect) {
        return switch (aspect) {
            case COMPLETE -> "majorities and acknowledged entries from some moment on";
            case MEMBERS -> "majorities from some moment on";
            case MEMORY -> "leaders from some moment on";
            default -> aspect.words;
        };
    }

    /**
     * Returns the text of a file of names: the user's lines, a sample of each message, and gaps.
     */
    String draft() {
        if (isComplete() || samples.isEmpty()) {
            return "";
        }

        StringBuilder text = new StringBuilder();
        text.append(
                "# What your program calls the parts of Raft's messages; see docs/messages.md.\n");
        text.append("# The lab saw these messages:\n");
        for (Said said : samples.values()) {
            String kind = said.kind == Kind.OTHER ? "not understood" : said.kind.word;
            text.append("#   (").append(kind).append(") ").append(Quotes.of(said)).append('\n');
        }
        names.text()
                .lines()
                .filter(line -> !line.startsWith("#"))
                .forEach(line -> text.append(line).append('\n'));
        text.append("\n# Complete the lines that your program needs, and remove their '#'.\n");
        NameGuesses guesses = new NameGuesses(samples.values());
        aspects()
                .filter(aspect -> !reading.isOn(aspect))
                .flatMap(aspect -> aspect.names.stream())
                .filter(word -> !guesses.isFound(word))
                .forEach(
                        word ->
                                text.append(("# " + word + " = " + guesses.of(word)).strip())
                                        .append('\n'));
        return text.toString();
    }
}
