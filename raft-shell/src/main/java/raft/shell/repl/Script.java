package raft.shell.repl;

import org.jspecify.annotations.Nullable;

import raft.harness.support.files.FileFormat;
import raft.harness.support.files.UserText;
import raft.shell.live.UsageException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/**
 * Lines of commands, and where they come from.
 *
 * @param name names the script in errors; "" for lines that the user sees anyway
 * @param file the real path of its file; null unless that is a regular file
 */
public record Script(String name, @Nullable Path file, Iterable<String> lines) {
    /** Returns lines from the prompt or the command line. */
    public static Script typed(Iterable<String> lines) {
        return new Script("", null, lines);
    }

    public static Script ofStandardInput(Iterable<String> lines) {
        return new Script("standard input", null, lines);
    }

    /**
     * @throws UsageException if the file cannot be read
     */
    public static Script read(Path path) {
        if (Files.isDirectory(path)) {
            throw new UsageException(path + " is a folder; name a file of commands");
        }
        try {
            List<String> lines = UserText.read(path).lines().toList();
            FileFormat.SCRIPT.requireKnownComment(lines.isEmpty() ? "" : lines.getFirst(), path);
            Path file = Files.isRegularFile(path) ? path.toRealPath() : null;
            return new Script(path.toString(), file, OlderScript.upgraded(path, lines));
        } catch (NoSuchFileException e) {
            throw new UsageException("the file " + path + " does not exist");
        } catch (IOException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }

    /** Returns the file that this script means with 'source'. */
    Path resolve(Path sourced) {
        if (file == null || sourced.isAbsolute()) {
            return sourced;
        }
        Path beside = file.resolveSibling(sourced);
        Path here = Path.of("").toAbsolutePath();
        Path path = beside.startsWith(here) ? here.relativize(beside) : beside;
        if (!Files.exists(path)) {
            throw new UsageException(
                    "the file %s does not exist; write its path from the folder of %s"
                            .formatted(path, name));
        }
        return path;
    }
}
