package raft.harness.virtual.debug;

import com.google.common.base.Splitter;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What /proc says about the process of a node that stands still. */
record NodeProcess(long pid) {
    private static final Pattern AGENT =
            Pattern.compile("jdwp[=:]\\S*?address=(?:[^,\\s]*:)?(\\d+)");

    enum Language {
        PYTHON,
        JAVA,
        GO,
        /** Any other program that gdb can read. */
        NATIVE,
        /** An interpreter for which the lab has no debugger. */
        OTHER
    }

    /**
     * The IDs of one thread.
     *
     * @param outer as the lab and its debuggers see it
     * @param own as the process sees it
     */
    record ThreadIds(long outer, long own) {}

    Path folder() {
        return Path.of("/proc", Long.toString(pid));
    }

    Path executable() throws IOException {
        return Files.readSymbolicLink(folder().resolve("exe"));
    }

    String name() throws IOException {
        return String.valueOf(executable().getFileName());
    }

    Language language() throws IOException {
        String name = name();
        if (name.startsWith("python")) {
            return Language.PYTHON;
        }
        if (name.equals("java")) {
            return Language.JAVA;
        }
        if (name.matches("node(js)?|bun|deno|ruby[\\d.]*|beam\\.smp|dotnet|pypy.*|lua.*|perl.*")) {
            return Language.OTHER;
        }
        return sections().contains(".go.buildinfo") ? Language.GO : Language.NATIVE;
    }

    boolean hasSymbols() throws IOException {
        return sections().contains(".debug_info") || sections().contains(".zdebug_info");
    }

    private List<String> sections() throws IOException {
        return ElfSections.of(folder().resolve("exe"));
    }

    boolean handles(int signal) throws IOException {
        long caught = Long.parseUnsignedLong(field(folder(), "SigCgt").getFirst(), 16);
        return (caught >>> (signal - 1) & 1) == 1;
    }

    /**
     * @param id as the scheduler sees it, whose namespace is just below the lab's
     */
    ThreadIds thread(long id) throws IOException {
        try (Stream<Path> tasks = Files.list(folder().resolve("task"))) {
            for (Path task : tasks.toList()) {
                List<String> ids = field(task, "NSpid");
                if (ids.size() > 1 && ids.get(1).equals(Long.toString(id))) {
                    return new ThreadIds(
                            Long.parseLong(ids.getFirst()), Long.parseLong(ids.getLast()));
                }
            }
        }
        throw new IOException("the thread at the breakpoint has ended");
    }

    /** Returns the port at which Java's debug agent listens, or 0. */
    int agentPort() throws IOException {
        Matcher agent = AGENT.matcher(text("cmdline") + " " + text("environ"));
        return agent.find() ? Integer.parseInt(agent.group(1)) : 0;
    }

    private String text(String file) throws IOException {
        byte[] bytes = Files.readAllBytes(folder().resolve(file));
        return new String(bytes, StandardCharsets.ISO_8859_1).replace('\0', ' ');
    }

    private static List<String> field(Path task, String name) throws IOException {
        return Files.readAllLines(task.resolve("status"), StandardCharsets.ISO_8859_1).stream()
                .filter(line -> line.startsWith(name + ":\t"))
                .flatMap(line -> Splitter.on('\t').splitToStream(line).skip(1))
                .toList();
    }
}
