package raft.harness.explain.why;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the files and lines in a stack trace of Python, Java, Go, Rust, Node.js, Ruby or C. */
final class StackTraceParser {
    private static final Pattern PYTHON =
            Pattern.compile("File \"([^\"\\x00]+)\", line (\\d{1,7})");
    private static final Pattern OTHER =
            Pattern.compile("(?<![\\w@./+-])([\\w@./+-]+\\.[a-z]{1,5}):([1-9]\\d{0,6})");

    private static final Pattern PACKAGE = Pattern.compile("(?m)^\\s*package\\s+([\\w.]+)");

    private static final Pattern LIBRARY =
            Pattern.compile(
                    "/lib/python|site-packages|node_modules|node:|/go[-\\d.]*/src/(?!github)|/pkg/mod/|/rustc/|\\.cargo/|/gems/|\\bat"
                        + " (?:java|jdk|sun|kotlin|scala)[./]");

    /** The JVM names the package of a class, and only the name of its file. */
    private static final Pattern JVM =
            Pattern.compile(
                    "\\bat"
                        + " (?:\\S*/)?((?:\\w+\\.)*)[\\w$]+\\.[\\w$<>-]+\\(\\w+\\.(?:java|kt|scala):");

    /** The function of a frame, as Python, the JVM and Node.js name it. */
    private static final Pattern FUNCTION =
            Pattern.compile("(?:, in|\\bat) (?:\\S*[./])?([\\w$<>]+)(?: ?\\(|$)");

    private static final Pattern REPORTING =
            Pattern.compile(
                    "(?i)(?:panic|fatal)(?:f|ln)?|_*assert\\w*|check(?:State|Argument)|requireTrue");

    /** Go names the function in the line before its file. */
    private static final Pattern GO_FUNCTION = Pattern.compile("(\\w+)\\([^()]*\\)$");

    /**
     * @param function "" if the trace does not name it
     * @param line from 1
     * @param jvmPackage null unless the frame is one of the JVM; "" for the default package
     */
    record Frame(
            String file,
            String function,
            int line,
            boolean isOfLibrary,
            @Nullable String jvmPackage) {
        /**
         * Returns the file of a project that this frame means, or null. The same name is not
         * enough.
         */
        @Nullable Path among(List<Path> files, Path root) {
            List<Path> fitting =
                    files.stream()
                            .filter(one -> sharedParts(one) > 0 && fits(one, root))
                            .sorted(Comparator.comparingInt(this::sharedParts).reversed())
                            .toList();
            Path exact = root.resolve(file).normalize();
            if (fitting.contains(exact)) {
                return exact;
            }
            boolean isClear =
                    fitting.size() == 1
                            || (fitting.size() > 1
                                    && sharedParts(fitting.get(0)) > sharedParts(fitting.get(1)));
            return isClear ? fitting.getFirst() : null;
        }

        private boolean fits(Path other, Path root) {
            if (jvmPackage != null) {
                return jvmPackage.equals(declaredPackage(other));
            }
            Path own = Path.of(file).normalize();
            if (own.isAbsolute() && (own.startsWith(root) || Files.exists(own))) {
                return isSameFile(own, other);
            }
            // The path is relative to an unknown folder, or is one of a container.
            return other.endsWith(own)
                    || sharedParts(other) > 1
                    || (other.startsWith(root)
                            && own.endsWith(root.relativize(other))
                            && (own.isAbsolute() || own.getNameCount() == 1));
        }

        private static boolean isSameFile(Path one, Path other) {
            try {
                return Files.isSameFile(one, other);
            } catch (IOException e) {
                return false;
            }
        }

        private static String declaredPackage(Path source) {
            Matcher declared = PACKAGE.matcher(SourceProject.text(source));
            return declared.find() ? declared.group(1) : "";
        }

        /** Returns how many of the last parts of two paths are equal. */
        private int sharedParts(Path other) {
            List<String> own = List.of(file.split("/")).reversed();
            int count = 0;
            while (count < Math.min(own.size(), other.getNameCount())
                    && other.getName(other.getNameCount() - 1 - count)
                            .toString()
                            .equals(own.get(count))) {
                count++;
            }
            return count;
        }

        /** Returns whether its package, or the end of its path, is named after Raft. */
        boolean isOfRaft() {
            return (shortFile() + jvmPackage).toLowerCase(Locale.ROOT).contains("raft");
        }

        private String shortFile() {
            return file.replaceFirst(".*/(?=[^/]*/)", "");
        }

        /** Returns its place for a file whose source the lab does not have. */
        Diagnosis.Pointer pointer(String reason) {
            return new Diagnosis.Pointer(
                    SentenceFormat.harmless(shortFile()), line, function, "", reason);
        }

        @Override
        public String toString() {
            return file + ":" + line;
        }
    }

    private StackTraceParser() {}

    /** Leaves out the innermost frames that only report an error of their caller. */
    static List<Frame> withoutLogging(List<Frame> frames) {
        List<Frame> rest =
                frames.stream()
                        .dropWhile(frame ->
                                REPORTING.matcher(frame.function()).matches()
                                        || frame.file().contains("/zap"))
                        .toList();
        return rest.isEmpty() ? frames : rest;
    }

    /** Returns the frames of a report, the innermost first. */
    static List<Frame> of(String trace) {
        boolean isPython = PYTHON.matcher(trace).find();
        List<Frame> frames = new ArrayList<>();
        String previous = "";
        for (String line : trace.lines().toList()) {
            Matcher place = (isPython ? PYTHON : OTHER).matcher(line);
            if (place.find() && Integer.parseInt(place.group(2)) > 0) {
                Matcher jvm = JVM.matcher(line);
                Matcher function =
                        place.group(1).endsWith(".go")
                                ? GO_FUNCTION.matcher(previous)
                                : FUNCTION.matcher(line);
                frames.add(
                        new Frame(
                                place.group(1),
                                function.find() ? function.group(1) : "",
                                Integer.parseInt(place.group(2)),
                                LIBRARY.matcher(line).find(),
                                jvm.find() ? jvm.group(1).replaceFirst("\\.$", "") : null));
            }
            previous = line;
        }
        return isPython ? frames.reversed() : frames;
    }
}
