package raft.harness.run;

import org.jspecify.annotations.Nullable;

import raft.base.Bytes;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.StringWriter;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.FieldModel;
import java.lang.classfile.MethodModel;
import java.lang.reflect.AccessFlag;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;

/** Compiles a {@link PlantedBug} in memory, for both the simulation and Docker. */
final class BugCompiler {
    private BugCompiler() {}

    /** Returns a new map with the classes of the correct node, sorted by their path in a jar. */
    static Map<String, byte[]> correctClasses() throws IOException {
        Path node = location(Bytes.class);
        if (Files.isDirectory(node)) {
            return classesIn(node);
        }
        try (FileSystem jar = FileSystems.newFileSystem(node)) {
            return classesIn(jar.getPath("/"));
        }
    }

    private static Map<String, byte[]> classesIn(Path root) throws IOException {
        Map<String, byte[]> classes = new TreeMap<>();
        try (Stream<Path> all = Files.walk(root)) {
            for (Path file : all.filter(path -> path.toString().endsWith(".class")).toList()) {
                classes.put(root.relativize(file).toString(), Files.readAllBytes(file));
            }
        }
        return classes;
    }

    /** See {@link PlantedBug#compile}. */
    static Map<String, byte[]> compile(PlantedBug bug, Path sourceRoot) throws IOException {
        Path edited = sourceRoot.resolve(bug.file()).normalize();
        List<JavaFileObject> sources = new ArrayList<>();
        sources.add(
                SimpleJavaFileObject.forSource(
                        edited.toUri(), bug.edited(Files.readString(edited))));
        Map<String, byte[]> classes = compile(bug, sources);
        if (!affectsOtherFiles(classes)) {
            return classes;
        }
        try (Stream<Path> all = Files.walk(sourceRoot.normalize())) {
            for (Path file : all.toList()) {
                if (file.toString().endsWith(".java") && !file.equals(edited)) {
                    sources.add(
                            SimpleJavaFileObject.forSource(file.toUri(), Files.readString(file)));
                }
            }
        }
        return compile(bug, sources);
    }

    /**
     * Returns whether the edit removed a non-private field or method, or changed its modifiers,
     * signature or constant value. A constant's value matters because Java copies it into every
     * class that uses it.
     */
    private static boolean affectsOtherFiles(Map<String, byte[]> classes) throws IOException {
        for (Map.Entry<String, byte[]> edited : classes.entrySet()) {
            try (InputStream correct = Bytes.class.getResourceAsStream("/" + edited.getKey())) {
                if (correct != null
                        && !members(edited.getValue())
                                .containsAll(members(correct.readAllBytes()))) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Describes each field and method that another file can use. */
    private static Set<String> members(byte[] classFile) {
        ClassModel model = ClassFile.of().parse(classFile);
        Set<String> members = new HashSet<>();
        for (FieldModel field : model.fields()) {
            if (isVisible(field.flags().flags())) {
                var constant = field.findAttribute(Attributes.constantValue());
                members.add(
                        field.flags().flagsMask()
                                + " "
                                + field.fieldName()
                                + field.fieldType()
                                + constant.map(value -> value.constant().constantValue()));
            }
        }
        for (MethodModel method : model.methods()) {
            if (isVisible(method.flags().flags())) {
                members.add(
                        method.flags().flagsMask()
                                + " "
                                + method.methodName()
                                + method.methodType());
            }
        }
        return members;
    }

    private static boolean isVisible(Set<AccessFlag> flags) {
        return !flags.contains(AccessFlag.PRIVATE) && !flags.contains(AccessFlag.SYNTHETIC);
    }

    private static Map<String, byte[]> compile(PlantedBug bug, List<JavaFileObject> sources)
            throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        if (compiler == null) {
            throw new IOException("mutants need a Java compiler; run the lab on a full JDK");
        }
        StringWriter complaints = new StringWriter();
        try (StandardJavaFileManager files =
                        compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8);
                InMemory output = new InMemory(files)) {
            files.setLocationFromPaths(
                    StandardLocation.CLASS_PATH,
                    List.of(location(Bytes.class), location(Nullable.class)));
            List<String> options = List.of("-nowarn", "-proc:none");
            if (!compiler.getTask(complaints, output, null, options, null, sources).call()) {
                throw new IOException("mutant " + bug.id() + " does not compile: " + complaints);
            }
            return output.classes();
        }
    }

    /**
     * Returns the jar or folder that holds a class. This method avoids CodeSource, which has no
     * location if a release loads the class from the JVM's AOT cache (see .ci/start-cache).
     */
    private static Path location(Class<?> type) {
        String path = "/" + type.getName().replace('.', '/') + ".class";
        String url = String.valueOf(type.getResource(path));
        String root = url.substring(0, url.length() - path.length());
        return Path.of(URI.create(root.replaceFirst("^jar:(.*)!$", "$1")));
    }

    private static final class Compiled extends SimpleJavaFileObject {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

        Compiled(String path) {
            super(URI.create("memory:///" + path), Kind.CLASS);
        }

        @Override
        public OutputStream openOutputStream() {
            return bytes;
        }
    }

    private static final class InMemory extends ForwardingJavaFileManager<JavaFileManager> {
        private final Map<String, Compiled> compiled = new TreeMap<>();

        InMemory(JavaFileManager files) {
            super(files);
        }

        @Override
        public JavaFileObject getJavaFileForOutput(
                Location location, String className, JavaFileObject.Kind kind, FileObject sibling) {
            return compiled.computeIfAbsent(className.replace('.', '/') + ".class", Compiled::new);
        }

        Map<String, byte[]> classes() {
            Map<String, byte[]> classes = new TreeMap<>();
            compiled.forEach((path, content) -> classes.put(path, content.bytes.toByteArray()));
            return classes;
        }
    }
}
