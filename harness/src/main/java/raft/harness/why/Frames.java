package raft.harness.why;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the files and lines in a stack trace of Python, Java, Go, Rust, Node.js, Ruby or C. */
final class Frames {
    private static final Pattern PYTHON = Pattern.compile("File \"([^\"]+)\", line (\\d{1,7})");
    private static final Pattern OTHER =
            Pattern.compile("(?<![\\w@./+-])([\\w@./+-]+\\.[a-z]{1,5}):([1-9]\\d{0,6})");

    private static final Pattern LIBRARY =
            Pattern.compile(
                    "/lib/python|site-packages|node_modules|node:|/go[-\\d.]*/src/(?!github)|/pkg/mod/|/rustc/|\\.cargo/|/gems/|\\bat"
                        + " (?:java|jdk|sun|kotlin|scala)[./]");

    /**
     * @param line from 1
     */
    record Frame(String file, int line, boolean isOfLibrary) {
        /** Returns how many of the last parts of two paths are equal. */
        int sharedParts(Path other) {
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

        @Override
        public String toString() {
            return file + ":" + line;
        }
    }

    private Frames() {}

    /** Returns the frames of a report, the innermost first. */
    static List<Frame> of(String trace) {
        boolean isPython = PYTHON.matcher(trace).find();
        List<Frame> frames = new ArrayList<>();
        for (String line : trace.lines().toList()) {
            Matcher place = (isPython ? PYTHON : OTHER).matcher(line);
            if (place.find() && Integer.parseInt(place.group(2)) > 0) {
                frames.add(
                        new Frame(
                                place.group(1),
                                Integer.parseInt(place.group(2)),
                                LIBRARY.matcher(line).find()));
            }
        }
        return isPython ? frames.reversed() : frames;
    }
}
