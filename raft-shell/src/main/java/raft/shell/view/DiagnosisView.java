package raft.shell.view;

import raft.harness.explain.why.Diagnosis;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Shows a {@link Diagnosis} in a terminal: first the answer, on one screen, and then details. */
public final class DiagnosisView {
    /** The height of the smallest usual terminal. */
    public static final int SCREEN_LINES = 24;

    private static final int EXCEPTIONS_ON_SCREEN = 2;
    private static final int STACKS_ON_SCREEN = 3;
    private static final int MESSAGES_KEPT = 3;

    /**
     * @param need 0 if the lines must stay. If the screen is full, the highest numbers go first
     */
    private record Block(int need, List<String> lines) {}

    private final Diagnosis diagnosis;
    private final int width;
    private final List<Block> blocks = new ArrayList<>();
    private boolean isBrief;

    public DiagnosisView(Diagnosis diagnosis, int width) {
        this.diagnosis = diagnosis;
        this.width = width;
    }

    /** Returns the answer. */
    public List<String> firstScreen() {
        return firstScreen(true);
    }

    /**
     * @param hasHeadline false if the caller has already said what went wrong
     */
    List<String> firstScreen(boolean hasHeadline) {
        isBrief = false;
        return screen(hasHeadline, true, SCREEN_LINES);
    }

    /**
     * Returns what happened, the step and the place. The rest is left to 'why'.
     *
     * @param namesRule false if the caller has already named the rule of the step
     */
    public List<String> brief(boolean hasHeadline, boolean namesRule, int linesMax) {
        isBrief = true;
        return screen(hasHeadline, namesRule, linesMax);
    }

    private List<String> screen(boolean hasHeadline, boolean namesRule, int linesMax) {
        blocks.clear();
        say(0, "", hasHeadline ? diagnosis.words() : "");
        say(1, "", isBrief ? "" : diagnosis.others());
        Diagnosis.WrongStep step = diagnosis.step();
        if (step == null) {
            say(1, "", diagnosis.situation());
            blocks.add(new Block(6, List.of("")));
            say(0, "", diagnosis.withoutStep());
            blocks.add(new Block(isBrief ? 3 : 0, life().stream().skip(1).toList()));
        } else {
            addStep(step, namesRule);
        }
        List<Diagnosis.Trace> suspicious = suspicious();
        for (int i = 0; i < suspicious.size(); i++) {
            blocks.add(new Block(3 * i, exception(suspicious.get(i), "", i == 0)));
        }
        addDifferences();
        addStacks();
        addPointers();
        // The first one says whether real time has confirmed a crash or a stall.
        boolean mayBeOfSimulation =
                List.of(Diagnosis.Kind.CRASH, Diagnosis.Kind.STALL).contains(diagnosis.kind());
        if (isBrief && mayBeOfSimulation && !diagnosis.replays().isEmpty()) {
            say(1, "", diagnosis.replays().getFirst());
        }
        while (blocks.stream().mapToInt(block -> block.lines.size()).sum() > linesMax) {
            Block least =
                    blocks.reversed().stream()
                            .max(Comparator.comparingInt(Block::need))
                            .orElseThrow();
            if (least.need == 0) {
                break;
            }
            blocks.remove(least);
        }
        return blocks.stream().flatMap(block -> block.lines.stream()).toList();
    }

    private void say(int need, String indent, String text) {
        if (!text.isEmpty()) {
            blocks.add(new Block(need, TextLines.wrap(indent, text, width)));
        }
    }

    private void addStep(Diagnosis.WrongStep step, boolean namesRule) {
        blocks.add(new Block(6, List.of("")));
        say(0, "", step.title(namesRule));
        say(0, "  ", step.words());
        say(1, "  ", diagnosis.situation());
        // A full screen loses the oldest first.
        List<Diagnosis.Message> proof =
                diagnosis.messages().stream().filter(Diagnosis.Message::isProof).toList();
        for (int i = 0; i < proof.size(); i++) {
            blocks.add(
                    new Block(
                            i < proof.size() - MESSAGES_KEPT ? 4 : 2, List.of(line(proof.get(i)))));
        }
        if (isBrief) {
            return;
        }
        say(4, "  ", step.knew().isEmpty() ? "" : "Last known state: " + step.knew() + ".");
        say(
                step.behaviour() == null ? 0 : 7,
                "  ",
                step.requirement().isEmpty() ? "" : "Required: " + step.requirement());
    }

    private List<Diagnosis.Trace> suspicious() {
        return diagnosis.exceptions().stream()
                .filter(Diagnosis.Trace::isSuspicious)
                .limit(
                        diagnosis.step() != null && diagnosis.step().isProven()
                                ? 1
                                : EXCEPTIONS_ON_SCREEN)
                .toList();
    }

    private List<String> exception(Diagnosis.Trace trace, String indent, boolean isFirst) {
        // The headline of a crash may have the exception already.
        boolean isKnown = diagnosis.words().contains(trace.words());
        String text = trace.origin() + (isKnown ? "." : ": " + TextLines.fit(trace.words(), width));
        List<String> lines = new ArrayList<>(isFirst ? List.of("") : List.of());
        lines.addAll(TextLines.wrap(indent, text, width));
        return lines;
    }

    private void addDifferences() {
        // A place in the source says more than a second kind of evidence.
        boolean isNeeded = !isBrief || diagnosis.stacks().isEmpty();
        List<Diagnosis.Difference> all = isNeeded ? diagnosis.differences() : List.of();
        if (!all.isEmpty()) {
            blocks.add(new Block(6, List.of("")));
            say(0, "", Diagnosis.Difference.TITLE + ":");
        }
        for (int i = 0; i < all.size(); i++) {
            say(Math.min(2 * i, 5), "  ", TextLines.fit(all.get(i).line(), 2 * width - width / 4));
        }
    }

    private void addStacks() {
        List<String> lines = new ArrayList<>();
        part(
                "Its threads in your code:",
                stacks().limit(isBrief ? 2 : STACKS_ON_SCREEN).toList(),
                lines);
        blocks.add(new Block(0, lines));
    }

    private Stream<String> stacks() {
        return diagnosis.stacks().stream().map(stack -> "  " + stack.words());
    }

    /** Returns the life of the entry, behind an empty line. */
    private List<String> life() {
        List<String> lines = new ArrayList<>();
        Diagnosis.Life life = diagnosis.entry();
        if (life != null) {
            part(
                    life.title() + ":",
                    life.events().stream()
                            .map(event -> time(event.seconds()) + " " + event.words())
                            .toList(),
                    lines);
        }
        return lines;
    }

    private void addPointers() {
        List<Diagnosis.Pointer> pointers = diagnosis.pointers();
        if (!pointers.isEmpty()) {
            blocks.add(new Block(6, List.of("")));
            say(0, "", "Where to look (a guess, not a proof):");
        }
        for (int i = 0; i < pointers.size(); i++) {
            Diagnosis.Pointer pointer = pointers.get(i);
            say(i == 0 ? 0 : 1 + 2 * i, "  ", pointer.place() + " " + pointer.reason());
            if (i == 0 && !pointer.text().isEmpty()) {
                blocks.add(new Block(1, List.of(TextLines.fit("      " + pointer.text(), width))));
            }
        }
    }

    private String line(Diagnosis.Message message) {
        String sent =
                time(message.seconds())
                        + " "
                        + message.from()
                        + " → "
                        + message.to()
                        + " "
                        + message.words();
        return TextLines.fit(sent, width - message.fate().length()) + message.fate();
    }

    private static String time(double seconds) {
        return "%10s".formatted(Diagnosis.time(seconds));
    }

    /**
     * Returns what replays have shown, and the fields of the messages that show the step, behind an
     * empty line. The first screen has only the lab's reading of them.
     */
    public List<String> proof() {
        List<String> quotes =
                diagnosis.messages().stream()
                        .filter(message -> message.isProof() && !message.content().isEmpty())
                        .map(message ->
                                message.from() + " → " + message.to() + " " + message.content())
                        .distinct()
                        .toList();
        List<String> lines = new ArrayList<>();
        part("What replays have shown:", wrapped("  ", diagnosis.replays()), lines);
        part("The fields of these messages, as they were sent:", wrapped("  ", quotes), lines);
        return lines;
    }

    /** Returns what follows the first screen. Each part begins with an empty line. */
    public List<String> details() {
        List<String> lines = new ArrayList<>(diagnosis.step() == null ? List.of() : life());
        part("Its other threads:", stacks().skip(STACKS_ON_SCREEN).toList(), lines);
        part(
                "What the nodes printed:",
                diagnosis.output().stream()
                        .map(line ->
                                time(line.seconds()) + " " + line.node() + " | " + line.words())
                        .toList(),
                lines);
        List<Diagnosis.Trace> shown = suspicious();
        part(
                shown.isEmpty() ? "Exceptions:" : "Other exceptions:",
                diagnosis.exceptions().stream()
                        .skip(shown.size())
                        .flatMap(trace -> exception(trace, "  ", false).stream())
                        .toList(),
                lines);
        if (diagnosis.messages().stream().noneMatch(Diagnosis.Message::isProof)) {
            part(
                    "The last messages:",
                    diagnosis.messages().stream().map(this::line).toList(),
                    lines);
        }
        part("What the cluster was doing:", wrapped("  ", diagnosis.surroundings()), lines);
        return lines;
    }

    /** Returns what would tell more, behind an empty line. */
    public List<String> missing() {
        List<String> lines = new ArrayList<>(wrapped("", diagnosis.missing()));
        if (!lines.isEmpty()) {
            lines.addFirst("");
        }
        return lines;
    }

    private List<String> wrapped(String indent, List<String> sentences) {
        return sentences.stream()
                .flatMap(one -> TextLines.wrap(indent, one, width).stream())
                .toList();
    }

    private void part(String title, List<String> content, List<String> lines) {
        if (!content.isEmpty()) {
            lines.add("");
            lines.add(TextLines.fit(title, width));
            content.forEach(line -> lines.add(TextLines.fit(line, width)));
        }
    }
}
