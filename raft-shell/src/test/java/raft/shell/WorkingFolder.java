package raft.shell;

import java.io.File;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Path;

/**
 * Changes the working folder of this JVM until it is closed. A command can then run in a project
 * without a JVM of its own, whose start would cost three seconds of processor time.
 *
 * <p>Java has no such call. So this class calls chdir(2), and corrects the two copies that the JDK
 * keeps. Only the tests that run after the jars are built may do that, because they run one at a
 * time. Maven opens the JDK's packages only to them.
 */
final class WorkingFolder implements AutoCloseable {
    private final Path before = Path.of("").toAbsolutePath();

    WorkingFolder(Path folder) {
        enter(folder);
    }

    @Override
    public void close() {
        enter(before);
    }

    private static void enter(Path folder) {
        try (Arena memory = Arena.ofConfined()) {
            String name = folder.toRealPath().toString();
            Object paths = FileSystems.getDefault();
            Object files = field(File.class, "FS").get(null);
            Field ofPaths = field(Class.forName("sun.nio.fs.UnixFileSystem"), "defaultDirectory");
            Field ofFiles = field(files.getClass(), "userDir");
            if ((int) chdir().invokeExact(memory.allocateFrom(name)) != 0) {
                throw new IllegalArgumentException("chdir has failed");
            }
            ofPaths.set(paths, name.getBytes(StandardCharsets.UTF_8));
            ofFiles.set(files, name);
        } catch (Throwable e) {
            throw new IllegalStateException(
                    "cannot enter " + folder + "; is the test tagged 'packaged'?", e);
        }
    }

    @SuppressWarnings("restricted")
    private static MethodHandle chdir() {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(
                linker.defaultLookup().findOrThrow("chdir"),
                FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.ADDRESS));
    }

    private static Field field(Class<?> type, String name) throws NoSuchFieldException {
        Field field = type.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
