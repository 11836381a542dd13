package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

import raft.harness.faults.FaultChoice;
import raft.harness.workload.Workloads;
import raft.shell.live.Session;
import raft.shell.repl.LineWords;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The real parsers accept every command in the manual, under today's names, and every link leads
 * somewhere. {@code ReadmeTest} also runs the commands of the README.
 *
 * <p>The test is in this module because only here {@code dev bench} has its real options.
 */
final class DocumentsTest {
    private static final String PROMPT = "raft> ";

    /**
     * A call of the lab, up to a pipe, a redirection, the end of a subshell or a column of
     * explanations.
     */
    private static final Pattern CALL =
            Pattern.compile(
                    "(?:^(?:\\$ |\\w+=\\S+ |sudo )*raft|(?:^| )[./]+/raft)(?=$| )"
                            + "((?:'[^']*'|\"[^\"]*\"|(?! {3}| \\d?>| \\| | &&|\\)(?: |$)).)*)");

    /** Options of other stores, which the manual quotes. */
    private static final Set<String> FOREIGN =
            Set.of("--stale_read 0", "--use_base64 0", "--unsafe-no-fsync");

    private static final Session SESSION = new Session(Path.of("."), _ -> {});
    private static final CommandLine SHELL = Verbs.commandLine(SESSION);
    private static final Set<String> OPTIONS =
            options(SHELL, options(Main.commandLine(), new HashSet<>()));

    /**
     * @param line the words after "raft", or a line of the shell that begins with the prompt
     * @param isWhole false for a mention in a sentence, which may leave out required values
     */
    private record Call(String line, boolean isWhole) {}

    @ParameterizedTest
    @MethodSource("raft.shell.Document#all")
    @Tag("slow")
    void everyCommandIsAccepted(Document page) {
        assertThat(calls(page).stream().flatMap(call -> problems(call).stream())).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("manual")
    void everyOptionThatIsMentionedExists(Document page) {
        assertThat(page.spans())
                .filteredOn(span -> span.matches("--[a-z].*") && !FOREIGN.contains(span))
                .filteredOn(span -> !OPTIONS.contains(span.split("[ =]", -1)[0]))
                .filteredOn(span -> !isListedAsRemoved(page, span))
                .isEmpty();
    }

    /** The first column of the changelog's table has the spellings that are gone. */
    private static boolean isListedAsRemoved(Document page, String span) {
        return page.name().equals("CHANGELOG.md")
                && page.text()
                        .lines()
                        .filter(line -> line.startsWith("| "))
                        .anyMatch(row -> row.split("\\|", -1)[1].contains("`" + span + "`"));
    }

    /** The node has options of its own. */
    static Stream<Document> manual() throws IOException {
        return Document.all().stream().filter(page -> !page.name().startsWith("raft-node"));
    }

    @ParameterizedTest
    @MethodSource("raft.shell.Document#all")
    void everyLinkLeadsToItsFileAndHeading(Document page) {
        assertThat(page.links()).filteredOn(link -> !leadsSomewhere(page, link)).isEmpty();
    }

    /** The course and the track record list their own pages. */
    @Test
    void theIndexListsEveryPage() throws IOException {
        List<String> links = new Document("docs/README.md").links();
        assertThat(Document.all())
                .map(Document::name)
                .filteredOn(name -> name.matches("docs/(?!README|course/\\d|bugs/).*"))
                .filteredOn(name -> !links.contains(name.substring("docs/".length())))
                .isEmpty();
    }

    @Test
    void callsAreFoundInBlocksScriptsAndSentences() {
        assertThat(calls(new Document("docs/shell.md")))
                .contains(
                        new Call("watch 42", true),
                        new Call(PROMPT + "up sim --seed 11", true),
                        new Call(PROMPT + "delay next 40ms", true),
                        new Call(PROMPT + "partition leader", false),
                        new Call("shell --output json", false));
    }

    @ParameterizedTest
    @CsvSource({
        "test --node-cont 3",
        "test --time-limit soon",
        "test --faults partiton",
        "test --workload regster",
        "test --bin examples/missing.py",
        "sim rn",
        "dev bench node --quik",
        "shell -c 'up sim; partiton leader'",
        "raft> put x 1 --nod n1"
    })
    void aWrongCommandIsNoticed(String line) {
        assertThat(problems(new Call(line, false))).isNotEmpty();
    }

    private static boolean leadsSomewhere(Document page, String link) {
        String[] parts = link.split("#", 2);
        Path file = parts[0].isEmpty() ? page.file() : page.file().resolveSibling(parts[0]);
        return Files.exists(file)
                && (parts.length == 1
                        || new Document(file.toString()).anchors().contains(parts[1]));
    }

    private static List<Call> calls(Document page) {
        List<Call> calls = new ArrayList<>();
        for (List<String> block : page.blocks()) {
            boolean isScript = block.stream().allMatch(DocumentsTest::beginsWithVerb);
            for (String line : block) {
                if (isScript || line.startsWith(PROMPT)) {
                    calls.add(
                            new Call(PROMPT + line.replace(PROMPT, "").split(" {3}", -1)[0], true));
                } else if (line.startsWith("--")) {
                    calls.add(new Call("test " + line, true));
                } else {
                    addCalls(line, true, calls);
                }
            }
        }
        for (String span : page.spans()) {
            if (isListedAsRemoved(page, span)) {
                continue;
            }
            if (span.startsWith("java ")) {
                continue; // Here "./raft" is an argument.
            }
            if (span.contains(" ") && beginsWithVerb(span)) {
                calls.add(new Call(PROMPT + span, false));
            } else if (span.matches("--(faults|workload) .*")) {
                calls.add(new Call("test " + span, false));
            } else {
                addCalls(span, false, calls);
            }
        }
        return calls;
    }

    private static void addCalls(String text, boolean isWhole, List<Call> calls) {
        Matcher call = CALL.matcher(text);
        while (call.find()) {
            calls.add(new Call(call.group(1).strip(), isWhole));
        }
    }

    private static boolean beginsWithVerb(String line) {
        // bash has a command "source" too.
        return SHELL.getSubcommands().containsKey(line.split(" ", -1)[0])
                && !line.startsWith("source <(");
    }

    private static List<String> problems(Call call) {
        if (call.line().matches("dev (verify|test)\\b.*")) {
            return List.of(); // The script ./raft passes these words to Maven.
        }
        List<String> problems = new ArrayList<>();
        for (List<String> words : LineWords.commands(call.line().replace(PROMPT, ""))) {
            try {
                problems.addAll(problems(call, filledIn(words)));
            } catch (IllegalArgumentException | CommandLine.ParameterException e) {
                problems.add(String.valueOf(e.getMessage()));
            }
        }
        return problems.stream().map(problem -> call.line() + ": " + problem).toList();
    }

    /** Replaces the placeholders that the parser would refuse. */
    private static String[] filledIn(List<String> words) {
        return words.stream()
                .skip(words.getFirst().equals("try") ? 1 : 0)
                .filter(word -> !word.equals("…") && !word.equals("COMMAND"))
                .map(word -> word.equals("N") ? "1" : word.equals("LIST") ? "all" : word)
                .toArray(String[]::new);
    }

    private static List<String> problems(Call call, String[] words) {
        CommandLine parser =
                call.line().startsWith(PROMPT)
                        ? Verbs.commandLine(SESSION, words[0])
                        : Main.commandLine(SESSION, words);
        collectErrors(parser);
        List<String> problems = new ArrayList<>();
        ParseResult parsed = parser.parseArgs(words);
        Stream.iterate(parsed, Objects::nonNull, ParseResult::subcommand)
                .flatMap(result -> result.errors().stream())
                .filter(error -> call.isWhole() || !(error instanceof MissingParameterException))
                .forEach(error -> problems.add(String.valueOf(error.getMessage())));
        for (String word : words) {
            if (word.matches("(examples|docker)/\\S*")
                    && !Files.exists(Document.HOME.resolve(word))) {
                problems.add(word + " does not exist");
            }
        }
        ParseResult command = parsed.subcommand();
        String name = command == null ? "" : command.commandSpec().name();
        if (name.equals("test")) {
            values(parsed, "--faults").forEach(FaultChoice::parse);
            values(parsed, "--workload").stream()
                    .filter(workload -> !workload.equals("lin-kv")) // Maelstrom's name
                    .forEach(Workloads::parse);
        } else if (name.equals("shell")) {
            values(parsed, "-c")
                    .forEach(script -> problems.addAll(problems(new Call(PROMPT + script, true))));
        }
        return problems;
    }

    private static List<String> values(ParseResult parsed, String name) {
        OptionSpec option = parsed.subcommand().matchedOption(name);
        return option == null ? List.of() : option.originalStringValues();
    }

    private static void collectErrors(CommandLine command) {
        command.getCommandSpec().parser().collectErrors(true);
        command.getSubcommands().values().forEach(DocumentsTest::collectErrors);
    }

    private static Set<String> options(CommandLine command, Set<String> names) {
        names.addAll(command.getCommandSpec().optionsMap().keySet());
        command.getSubcommands().values().forEach(sub -> options(sub, names));
        return names;
    }
}
