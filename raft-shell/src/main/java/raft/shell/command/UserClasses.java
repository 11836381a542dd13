package raft.shell.command;

import java.io.File;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Loads the classes of a user's model or driver. */
public final class UserClasses {
    private UserClasses() {}

    /**
     * Returns a loader that stays open, because the user's code may load more classes later.
     *
     * @param path jars or folders, as in a class path; may be empty
     * @param option the option that named the path, for messages
     * @throws IllegalArgumentException with one sentence that says what is wrong
     */
    public static ClassLoader loader(String path, String option) {
        List<URL> urls = new ArrayList<>();
        for (String entry : entries(path)) {
            Path place = Path.of(entry);
            if (!Files.exists(place)) {
                throw new IllegalArgumentException(option + " " + entry + " does not exist");
            }
            try {
                urls.add(place.toUri().toURL());
            } catch (MalformedURLException e) {
                throw new IllegalArgumentException("cannot read " + option + " " + entry, e);
            }
        }
        return new URLClassLoader(urls.toArray(URL[]::new), UserClasses.class.getClassLoader());
    }

    private static List<String> entries(String path) {
        if (path.isEmpty()) {
            return List.of();
        }
        // A file's own name may contain the separator.
        return Files.exists(Path.of(path))
                ? List.of(path)
                : List.of(path.split(File.pathSeparator, -1));
    }
}
