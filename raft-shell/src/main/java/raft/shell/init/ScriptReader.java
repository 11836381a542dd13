package raft.shell.init;

import raft.harness.support.files.UserText;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Lists the commands in a README, a shell script, a Makefile or a Procfile. It follows variables,
 * loops, functions and {@code cd}, and takes both branches of a condition.
 */
final class ScriptReader {
    private static final int STEPS_MAX = 5_000;
    private static final int DEPTH_MAX = 4;
    private static final int BODY_MAX = 100;
    private static final int PARAMETERS_MAX = 9;
    private static final int LINE_LENGTH_MAX = 2_000;

    /** Ends at ; & or |, unless they are quoted or belong to a substitution. */
    private static final Pattern STATEMENT =
            Pattern.compile("(?:\"[^\"]*+\"|'[^']*+'|\\$\\((?:[^()]|\\([^()]*+\\))*+\\)|[^;&|])++");

    /** A prompt, a list's bullet, a label of a Procfile, or the @ of a Makefile. */
    private static final Pattern DECORATION =
            Pattern.compile(
                    "^\\s*+(?:[-*] +|\\d\\. +)?(?:\\S*[$>%➜❯] +|[\\p{L}\\w-]+(?: \\d)?(?::"
                            + " +|：)|@)?");

    private static final Pattern NOISE =
            Pattern.compile(
                    "(?:^|\\s)#.*|\\s[\\d&]?>>?\\s*(?:&\\d|[^\\s;&]+)|<br/?>|\\s<\\s*/dev/null");
    private static final Pattern KEYWORDS =
            Pattern.compile("^(?:(?:do|then|else|local|readonly|declare -a)\\s+|\\(\\s*)++");
    private static final Set<String> WRAPPERS = Set.of("nohup", "exec", "sudo", "env", "setsid");
    private static final String IN_TERMINAL =
            "(tmux|screen|xterm|[\\w-]*terminal|start|(ba)?sh -c) .*";
    private static final Pattern INLINE_CODE = Pattern.compile("`([^`]+)`");
    private static final Pattern ASSIGNMENT =
            Pattern.compile("(export |set |\\$env:)?(\\w+)(\\s*[:?+]?=\\s*)(.*)");
    private static final Pattern LOOP = Pattern.compile("for (\\w+) in (.*)");
    private static final String COUNTING = "for *\\(\\( *(\\w+) *= *(\\d) *; *\\w+ *";
    private static final Pattern FUNCTION =
            Pattern.compile("(?:function )?([\\w-]+) ?\\(\\)(?: ?\\{)?");

    private record Statement(String text, int line) {}

    private final Project project;
    private final String file;
    private final ScriptVariables variables = new ScriptVariables();
    private final Set<String> exported = new LinkedHashSet<>();
    private final Map<String, List<Statement>> functions = new HashMap<>();
    private final List<StartLine> commands = new ArrayList<>();
    private String folder;
    private int steps;

    private ScriptReader(Project project, String file) {
        this.project = project;
        this.file = file;
        this.folder = Project.folder(file);
    }

    /**
     * @param isPartial whether the variables expand to so much text that commands may be missing
     */
    record Script(List<StartLine> commands, boolean isPartial) {}

    static Script read(Project project, String file, String text) {
        var reader = new ScriptReader(project, file);
        try {
            reader.follow(reader.statements(text, 1), 0);
            return new Script(reader.commands, reader.variables.hasDroppedText());
        } catch (TextAllowance.ExceededException e) {
            return new Script(List.of(), true);
        }
    }

    private List<Statement> statements(String text, int firstLine) {
        List<Statement> statements = new ArrayList<>();
        List<String> lines = text.replace("$$", "$").replace('\u00a0', ' ').lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            int number = firstLine + i;
            String line = lines.get(i).strip().replaceAll("(?<=[\\w.])\\\\(?=\\w)", "/");
            while (line.matches(".*(\\\\| [`^])")
                    && i + 1 < lines.size()
                    && line.length() < LINE_LENGTH_MAX) {
                line = line.substring(0, line.length() - 1) + " " + lines.get(++i).strip();
            }
            for (String code : code(line)) {
                String plain =
                        NOISE.matcher(DECORATION.matcher(code).replaceFirst("")).replaceAll("");
                STATEMENT
                        .matcher(withRange(plain))
                        .results()
                        .map(found -> KEYWORDS.matcher(found.group().strip()).replaceFirst(""))
                        .forEach(statement -> statements.add(new Statement(statement, number)));
            }
        }
        return statements;
    }

    /** Rewrites a loop in the style of C, whose semicolons end no statement. */
    private static String withRange(String line) {
        return line.replaceFirst(
                        COUNTING + "<= *([$\\w{}]+) *;[^)]*\\)\\)", "for $1 in {$2..\\$(($3))}")
                .replaceFirst(
                        COUNTING + "< *([$\\w{}]+) *;[^)]*\\)\\)", "for $1 in {$2..\\$(($3-1))}");
    }

    private List<String> code(String line) {
        return line.contains("`") && UserText.hasExtension(file, ".md")
                ? INLINE_CODE.matcher(line).results().map(found -> found.group(1)).toList()
                : List.of(line);
    }

    private void follow(List<Statement> block, int depth) {
        for (int i = 0; i < block.size() && depth < DEPTH_MAX && steps++ < STEPS_MAX; i++) {
            Statement statement = block.get(i);
            Matcher loop = LOOP.matcher(statement.text);
            Matcher function = FUNCTION.matcher(statement.text);
            List<Statement> body = List.of();
            if (loop.matches()) {
                body =
                        body(
                                block.subList(i + 1, block.size()),
                                "(for|while|until) .*",
                                "done\\b.*");
                String list = variables.expand(loop.group(2).replace("\"", ""));
                for (String value : ScriptVariables.words(list.contains("$") ? "" : list)) {
                    variables.set(loop.group(1), value);
                    follow(body, depth + 1);
                }
            } else if (function.matches()) {
                body = body(block.subList(i + 1, block.size()), "\\{.+", "}");
                functions.put(function.group(1), body);
                follow(body, depth + 1); // Its call may be in a branch of 'case'.
            } else if (!assigns(statement.text)) {
                command(statement, depth);
                if (statement.text.matches("[^(]*\\)")) {
                    folder = Project.folder(file); // A subshell has ended.
                }
            }
            i += body.size();
        }
    }

    /** Returns the statements before the end of a block; none if it has no end. */
    private static List<Statement> body(List<Statement> rest, String opening, String closing) {
        int open = 1;
        for (int i = 0; i < Math.min(rest.size(), BODY_MAX); i++) {
            open += rest.get(i).text.matches(opening) ? 1 : 0;
            if (rest.get(i).text.matches(closing) && --open == 0) {
                return rest.subList(0, i);
            }
        }
        return List.of();
    }

    private boolean assigns(String text) {
        Matcher assignment = ASSIGNMENT.matcher(text);
        if (!assignment.matches()) {
            return false;
        }
        String name = assignment.group(2);
        String value = assignment.group(4);
        boolean isExport = assignment.group(1) != null;
        List<String> words = ScriptVariables.words(variables.expand(name + "=" + value));
        if (assignment.group(3).contains("+")) {
            variables.forget(name);
        } else if (!assignment.group(3).equals("=")
                || words.size() < 2
                || value.matches("\"?(\\$?\\([^(]|`).*[)`]\\S*")) {
            variables.assign(name, value);
        } else if (StartLine.of(file, folder, words).words().isEmpty()) {
            words.stream()
                    .map(word -> word.split("=", 2))
                    .forEach(pair -> variables.set(pair[0], pair[1]));
        } else {
            return false; // The variables belong to one command.
        }
        if (isExport) {
            StartLine.of(file, folder, words).variables().stream()
                    .map(word -> word.split("=", 2)[0])
                    .filter(one -> !one.matches("PATH|GO[A-Z0-9]*|.*HOME"))
                    .forEach(exported::add);
        }
        return true;
    }

    private void command(Statement statement, int depth) {
        List<String> words =
                new ArrayList<>(
                        ScriptVariables.words(
                                variables.expand(statement.text).replaceFirst("\\)$", "")));
        int at = StartLine.of(file, folder, words).variables().size();
        while (at < words.size() && WRAPPERS.contains(words.get(at))) {
            words.remove(at);
        }
        if (words.isEmpty()) {
            return;
        }
        List<Statement> function = functions.get(words.getFirst());
        if (words.getFirst().equals("cd")) {
            // A README often begins again at the top without saying so.
            folder =
                    Stream.of(folder, "")
                            .map(from -> Project.join(from, words.getLast()))
                            .filter(project::isFolder)
                            .findFirst()
                            .orElse("");
        } else if (function == null && String.join(" ", words).matches(IN_TERMINAL)) {
            words.stream()
                    .filter(word -> word.contains(" "))
                    .forEach(word -> follow(statements(word, statement.line), depth + 1));
        } else if (function != null) {
            for (int i = 1; i <= PARAMETERS_MAX; i++) {
                variables.set(Integer.toString(i), i < words.size() ? words.get(i) : "");
            }
            follow(function, depth + 1);
        } else if (words.stream()
                .noneMatch(word ->
                        word.matches("(?s).*([$`<…]|\\.\\.\\.|\\{\\w+}).*|\\[[-A-Za-z].*"))) {
            words.addAll(
                    0,
                    exported.stream()
                            .map(name -> variables.expand(name + "=$" + name))
                            .filter(word -> !word.contains("$"))
                            .toList());
            commands.add(StartLine.of(file + ":" + statement.line, folder, words));
        }
    }
}
