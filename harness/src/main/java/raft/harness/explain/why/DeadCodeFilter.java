package raft.harness.explain.why;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import com.google.common.io.MoreFiles;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Rules out source code that the nodes cannot have run. In doubt, code counts as reachable. */
final class DeadCodeFilter {
    private static final int CHUNK_BYTES = 1 << 20;
    private static final int NAME_CHARS_MAX = 200;
    private static final Pattern WORD = Pattern.compile("\\w+");
    private static final Pattern GO_FILE = Pattern.compile("([\\w.@-]+/[\\w.-]+\\.go)$");
    private static final Pattern SCRIPT = Pattern.compile(".*\\.(?:py|[cm]?js|rb)");

    /** Such code may call what it does not name. */
    private static final Pattern REFLECTION =
            Pattern.compile("getattr\\(|globals\\(|register_instance|getDeclaredMethod|\\bthis\\[");

    private final Multiset<String> words = HashMultiset.create();
    private boolean reflects;

    /**
     * @param texts of all files that were built
     */
    DeadCodeFilter(Collection<String> texts) {
        for (String text : texts) {
            WORD.matcher(text).results().forEach(word -> words.add(word.group()));
            reflects |= REFLECTION.matcher(text).find();
        }
    }

    /**
     * Leaves out the Go files that the node's binary lacks, and the scripts that its script does
     * not load.
     */
    static Map<Path, String> built(Map<Path, String> texts, List<Path> named) {
        Set<String> compiled =
                named.stream().flatMap(file -> goFiles(file).stream()).collect(Collectors.toSet());
        Set<Path> loaded = loaded(texts, named);
        Set<String> folders =
                compiled.stream()
                        .map(file -> file.substring(0, file.indexOf('/')))
                        .collect(Collectors.toSet());
        return new LinkedHashMap<>(
                Maps.filterKeys(
                        texts,
                        file ->
                                file.toString().endsWith(".go")
                                        ? isCompiled(file, compiled, folders)
                                        : loaded.isEmpty()
                                                || !isScript(file)
                                                || loaded.contains(file)));
    }

    /** The folder may have had another name when the binary was built. */
    private static boolean isCompiled(Path file, Set<String> compiled, Set<String> folders) {
        String folder = String.valueOf(Objects.requireNonNull(file.getParent()).getFileName());
        String end = (folders.contains(folder) ? folder : "") + "/" + file.getFileName();
        return compiled.isEmpty() || compiled.stream().anyMatch(one -> one.endsWith(end));
    }

    /**
     * A Go binary lists its files for stack traces, even if it is stripped. Returns each with its
     * last folder.
     */
    private static Set<String> goFiles(Path binary) {
        Set<String> files = new HashSet<>();
        try (InputStream in = Files.newInputStream(binary)) {
            if (!new String(in.readNBytes(4), StandardCharsets.ISO_8859_1).endsWith("ELF")) {
                return Set.of();
            }
            String tail = "";
            for (byte[] chunk = in.readNBytes(CHUNK_BYTES);
                    chunk.length > 0;
                    chunk = in.readNBytes(CHUNK_BYTES)) {
                String text = tail + new String(chunk, StandardCharsets.ISO_8859_1);
                for (int at = text.indexOf(".go\0"); at >= 0; at = text.indexOf(".go\0", at + 1)) {
                    Matcher file =
                            GO_FILE.matcher(text)
                                    .region(
                                            Math.max(
                                                    at - NAME_CHARS_MAX,
                                                    text.lastIndexOf('\0', at) + 1),
                                            at + ".go".length());
                    if (file.find()) {
                        files.add(file.group());
                    }
                }
                tail = text.substring(Math.max(0, text.length() - NAME_CHARS_MAX));
            }
        } catch (IOException e) {
            return Set.of();
        }
        // The go command is such a binary too, but builds other files.
        return files.contains("runtime/proc.go") && !binary.endsWith("go")
                ? Set.copyOf(files)
                : Set.of();
    }

    private static boolean isScript(Path file) {
        return SCRIPT.matcher(file.toString()).matches();
    }

    /**
     * Returns the scripts that the named ones mention, directly or not; none if that is unknown.
     */
    private static Set<Path> loaded(Map<Path, String> texts, List<Path> named) {
        List<Path> found =
                new ArrayList<>(named.stream().filter(DeadCodeFilter::isScript).toList());
        Set<Path> others =
                new LinkedHashSet<>(Sets.filter(texts.keySet(), DeadCodeFilter::isScript));
        for (int i = 0; i < found.size(); i++) {
            String text = texts.getOrDefault(found.get(i), "");
            if (text.contains("import_module") || text.contains("__import__")) {
                return Set.of();
            }
            List<Path> mentioned =
                    others.stream().filter(file -> text.contains(moduleName(file))).toList();
            mentioned.forEach(others::remove);
            found.addAll(mentioned);
        }
        return Set.copyOf(found);
    }

    /** The main file of a package gets no name, so that every script mentions it. */
    private static String moduleName(Path script) {
        String name = MoreFiles.getNameWithoutExtension(script);
        return List.of("__init__", "index").contains(name) ? "" : name;
    }

    /** Returns false if nothing names the line's function, and no library can call it. */
    boolean mayRun(SourceFile file, SourceFile.Line line) {
        if (reflects
                || words.count(line.function()) != 1
                || line.function().matches("main|init|__.*__")) {
            return true;
        }
        List<SourceFile.Line> above = file.lines().subList(0, line.head()).reversed();
        SourceFile.Line head = above.getFirst();
        if (above.size() > 1 && above.get(1).text().startsWith("@")) {
            return true;
        }
        return switch (MoreFiles.getFileExtension(file.path())) {
            case "go" -> Character.isUpperCase(line.function().charAt(0));
            case "py" ->
                    head.indent() > 0
                            && above.stream()
                                    .map(SourceFile.Line::text)
                                    .filter(text -> text.startsWith("class "))
                                    .limit(1)
                                    .anyMatch(text -> text.contains("("));
            default -> !head.text().matches("(?:private|static) .*");
        };
    }
}
