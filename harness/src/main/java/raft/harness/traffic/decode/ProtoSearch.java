package raft.harness.traffic.decode;

import org.jspecify.annotations.Nullable;

import raft.harness.support.files.UserText;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** Finds and parses the .proto files of a project, with bounded work. */
final class ProtoSearch extends SimpleFileVisitor<Path> {
    private static final Set<String> SKIPPED =
            Set.of("node_modules", "site-packages", "__pycache__", "venv", "histories");
    private static final int DEPTH = 16;
    private static final int VISITS = 100_000;
    private static final int FILE_BYTES = 1 << 20;

    private final Path project;
    private final List<ProtoFile> files = new ArrayList<>();
    private int visits;
    private long bytes;

    private ProtoSearch(Path project) {
        this.project = project;
    }

    static List<ProtoFile> in(Path project) {
        try {
            ProtoSearch search = new ProtoSearch(project.toRealPath());
            Files.walkFileTree(search.project, Set.of(), DEPTH, search);
            search.files.sort(Comparator.comparing(ProtoFile::path));
            return search.files;
        } catch (IOException e) {
            return List.of();
        }
    }

    @Override
    public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
        String name = String.valueOf(folder.getFileName());
        boolean isSkipped =
                !folder.equals(project) && (name.startsWith(".") || SKIPPED.contains(name));
        return isSkipped ? FileVisitResult.SKIP_SUBTREE : proceed();
    }

    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
        String name = String.valueOf(file.getFileName());
        try {
            if (name.endsWith(".proto") && Files.isRegularFile(file)) {
                add(file.toString(), Files.newInputStream(file));
            } else if (name.endsWith(".jar")
                    && name.contains("proto")
                    && Files.isRegularFile(file)) {
                addJar(file);
            }
        } catch (IOException | IllegalArgumentException e) {
            // A call that needs this file is reported when it appears.
        }
        return proceed();
    }

    @Override
    public FileVisitResult visitFileFailed(Path file, IOException failure) {
        return proceed();
    }

    @Override
    public FileVisitResult postVisitDirectory(Path folder, @Nullable IOException failure) {
        return proceed();
    }

    /** Libraries such as Apache Ratis ship their .proto files in a jar. */
    private void addJar(Path file) throws IOException {
        try (ZipFile jar = new ZipFile(file.toFile())) {
            for (ZipEntry entry : Collections.list(jar.entries())) {
                if (entry.getName().endsWith(".proto") && proceed() == FileVisitResult.CONTINUE) {
                    add(file + "/" + entry.getName(), jar.getInputStream(entry));
                }
            }
        }
    }

    private void add(String path, InputStream source) throws IOException {
        try (source) {
            byte[] text = source.readNBytes(FILE_BYTES);
            bytes += text.length;
            files.add(ProtoParser.parse(path, UserText.leniently(text)));
        }
    }

    private FileVisitResult proceed() {
        boolean isExhausted = ++visits > VISITS || bytes > Limits.MESSAGE_BYTES;
        return isExhausted ? FileVisitResult.TERMINATE : FileVisitResult.CONTINUE;
    }
}
