package raft.harness.support.files;

import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/** Passes warnings about a user's files from their readers to the command that is running. */
public final class FileWarnings {
    private static final ScopedValue<Consumer<String>> LISTENER = ScopedValue.newInstance();

    private FileWarnings() {}

    /**
     * Runs a command and returns its exit status. The listener gets each warning once, however
     * often the command reads the file.
     */
    public static int during(IntSupplier command, Consumer<String> listener) {
        Set<String> told = new HashSet<>();
        Consumer<String> once =
                warning -> {
                    if (told.add(warning)) {
                        listener.accept(warning);
                    }
                };
        return ScopedValue.where(LISTENER, once).call(command::getAsInt);
    }

    /** Reports a mistake that does not stop the command. */
    public static void warn(String sentence) {
        LISTENER.orElse(System.err::println).accept(sentence);
    }
}
