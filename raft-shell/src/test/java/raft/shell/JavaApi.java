package raft.shell;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;

/** Lists the signatures of the documented Java API. CONTRIBUTING.md says how to save them. */
final class JavaApi {
    private static final Pattern ROW = Pattern.compile("\\|.*\\| `(raft[a-z.]+)` \\| (.+) \\|");
    private static final Pattern TYPE =
            Pattern.compile("public .*(?:class|interface) ([\\w.$]+).*\\{");
    private static final Pattern NESTED =
            Pattern.compile(" +public .*= #\\d+ of #\\d+; +// \\w+=class ([\\w/$]+) of.*");

    private static final Path HOME =
            Files.exists(Path.of("raft-shell")) ? Path.of("") : Path.of("..");

    private JavaApi() {}

    public static void main(String[] args) throws IOException {
        signatures(documented(), lab()).forEach(System.out::println);
    }

    /** Returns the class path of this checkout's compiled modules. */
    static String lab() {
        return String.join(
                File.pathSeparator,
                List.of("harness", "harness/checker", "harness/checker-junit", "harness/client-kit")
                        .stream()
                        .map(module -> HOME.resolve(module).resolve("target/classes").toString())
                        .toList());
    }

    static List<String> documented() throws IOException {
        List<String> types = new ArrayList<>();
        for (String line : Files.readAllLines(HOME.resolve("docs/compatibility.md"))) {
            Matcher row = ROW.matcher(line);
            if (row.matches()) {
                for (String name : row.group(2).replace("`", "").split(", ", -1)) {
                    types.add(row.group(1) + "." + name);
                }
            }
        }
        return types;
    }

    /** Returns one line for each type, and for each of its public or protected members. */
    static List<String> signatures(List<String> types, String classPath) {
        List<String> lines = new ArrayList<>();
        for (String type : types) {
            for (String line : javap("-protected", classPath, type)) {
                if (TYPE.matcher(line).matches()) {
                    lines.add(type);
                } else if (line.startsWith("  ")) {
                    lines.add(type + ": " + line.strip().replace(" final ", " "));
                }
            }
            for (String line : javap("-v", classPath, type)) {
                Matcher nested = NESTED.matcher(line);
                String name = nested.matches() ? nested.group(1).replace('/', '.') : "";
                if (name.lastIndexOf('$') == type.length() && name.startsWith(type)) {
                    lines.addAll(signatures(List.of(name), classPath));
                }
            }
        }
        return lines;
    }

    private static List<String> javap(String option, String classPath, String type) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        if (ToolProvider.findFirst("javap")
                        .orElseThrow()
                        .run(out, out, option, "-cp", classPath, type)
                != 0) {
            throw new IllegalStateException(text.toString());
        }
        return text.toString().lines().toList();
    }
}
