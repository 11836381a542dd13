package raft.shell.earlier;

import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.commons.ClassRemapper;
import org.objectweb.asm.commons.Remapper;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.security.CodeSigner;
import java.security.CodeSource;
import java.util.Map;
import java.util.stream.Stream;

/** Loads a user's classes, and points those that were compiled against 0.1.0 to the moved types. */
final class RenamingLoader extends URLClassLoader {
    /** The start of a type's name in version 0.1.0, and today. */
    static final Map<String, String> MOVED =
            Map.of(
                    "raft/harness/history/", "raft/checker/history/",
                    "raft/harness/model/", "raft/checker/model/",
                    "raft/harness/checker/", "raft/checker/",
                    "raft/harness/nemesis/", "raft/harness/faults/",
                    "raft/harness/cluster/Invocation$Retry", "raft/harness/workload/Retry",
                    "raft/client/Blob", "raft/base/Bytes",
                    "raft/client/Refusal", "raft/base/Refusal");

    RenamingLoader(URL[] path) {
        super(path, RenamingLoader.class.getClassLoader());
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        String resource = name.replace('.', '/') + ".class";
        URL file = findResource(resource);
        if (file == null) {
            throw new ClassNotFoundException(name);
        }
        byte[] code;
        try (InputStream in = file.openStream()) {
            code = in.readAllBytes();
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
        String text = new String(code, StandardCharsets.ISO_8859_1);
        if (MOVED.keySet().stream().noneMatch(text::contains)) {
            return super.findClass(name);
        }
        byte[] renamed = renamed(code, MOVED);
        // A driver may look for its own files beside its jar.
        return defineClass(name, renamed, 0, renamed.length, source(file, resource));
    }

    private CodeSource source(URL file, String name) {
        URL root =
                Stream.of(getURLs())
                        .filter(entry ->
                                file.toString().equals(entry + name)
                                        || file.toString().startsWith("jar:" + entry + "!"))
                        .findFirst()
                        .orElse(file);
        return new CodeSource(root, (CodeSigner[]) null);
    }

    /** Returns a class file in which the starts of type names are replaced. */
    static byte[] renamed(byte[] code, Map<String, String> moved) {
        Remapper names =
                new Remapper(Opcodes.ASM9) {
                    @Override
                    public String map(String type) {
                        return renamed(type, moved);
                    }
                };
        ClassWriter writer = new ClassWriter(0);
        new ClassReader(code).accept(new ClassRemapper(writer, names), 0);
        return writer.toByteArray();
    }

    static String renamed(String type, Map<String, String> moved) {
        return moved.entrySet().stream()
                .filter(move -> type.startsWith(move.getKey()))
                .map(move -> move.getValue() + type.substring(move.getKey().length()))
                .findFirst()
                .orElse(type);
    }
}
