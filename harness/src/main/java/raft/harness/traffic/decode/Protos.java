package raft.harness.traffic.decode;

import com.google.common.base.Suppliers;

import org.jspecify.annotations.Nullable;

import raft.harness.support.text.PackagedText;
import raft.harness.traffic.decode.ProtoFile.Field;
import raft.harness.traffic.decode.ProtoFile.Message;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** The .proto files of the projects. They are read when first needed; threads may share them. */
public final class Protos {
    private static final String ETCD = "/raft/harness/traffic/decode/raftpb.proto";

    private record Use(String path, String scope, String name) {}

    private final Supplier<List<ProtoFile>> own;
    private final Map<String, ProtoFile> byPath = new ConcurrentHashMap<>();
    private final Map<Use, Optional<ProtoFile.Type>> resolved = new ConcurrentHashMap<>();

    public Protos(List<Path> projects) {
        this.own =
                Suppliers.memoize(() ->
                        projects.stream()
                                .map(ProtoSearch::in)
                                .flatMap(List::stream)
                                .filter(file -> byPath.putIfAbsent(file.path(), file) == null)
                                .toList());
    }

    /** Returns the files of the projects. */
    public List<ProtoFile> files() {
        return own.get();
    }

    /** Returns the declarations of the method with this gRPC path; several files may have one. */
    List<ProtoFile.Method> methods(String path) {
        return files().stream()
                .map(file -> file.methods().get(path))
                .filter(Objects::nonNull)
                .toList();
    }

    /** Returns a message of etcd's Raft library. */
    Message ofEtcd(String name) {
        return (Message) Objects.requireNonNull(resource(ETCD).types().get("raftpb." + name));
    }

    /** Returns the type of a method's request or answer, or null if no file declares it. */
    public @Nullable Message type(ProtoFile.Method method, boolean ofRequest) {
        return type(
                                new Use(
                                        method.file(),
                                        method.service(),
                                        ofRequest ? method.request() : method.answer()))
                        instanceof Message message
                ? message
                : null;
    }

    /** Returns the type of a field, or null if it is a scalar or no file declares it. */
    public ProtoFile.@Nullable Type type(Message owner, Field field) {
        return type(new Use(owner.file(), owner.name(), field.type()));
    }

    private ProtoFile.@Nullable Type type(Use use) {
        return resolved.computeIfAbsent(use, this::resolve).orElse(null);
    }

    /** Looks in the innermost scope first, and only in the file and its imports. */
    private Optional<ProtoFile.Type> resolve(Use use) {
        List<ProtoFile> visible = withImports(Objects.requireNonNull(byPath.get(use.path())));
        String name = use.name().replaceFirst("^\\.", "");
        String scope = use.name().startsWith(".") ? "" : use.scope() + ".";
        while (true) {
            for (ProtoFile file : visible) {
                ProtoFile.Type type = file.types().get(scope + name);
                if (type != null) {
                    return Optional.of(type);
                }
            }
            if (scope.isEmpty()) {
                return Optional.empty();
            }
            scope = scope.substring(0, scope.lastIndexOf('.', scope.length() - 2) + 1);
        }
    }

    private List<ProtoFile> withImports(ProtoFile first) {
        List<ProtoFile> all = new ArrayList<>(List.of(first));
        for (int i = 0; i < all.size(); i++) {
            for (String name : all.get(i).imports()) {
                imported(all.get(i), name).filter(file -> !all.contains(file)).ifPresent(all::add);
            }
        }
        return all;
    }

    /**
     * The search path of imports depends on the build. So the file counts whose path ends like most
     * of the import, and of those the nearest. If two different ones are equally good, neither
     * counts.
     */
    private Optional<ProtoFile> imported(ProtoFile importer, String name) {
        if (name.matches("google/protobuf/\\w+\\.proto")) {
            return Optional.of(resource("/" + name));
        }
        if (name.matches("(.*/)?raftpb/raft\\.proto")
                && endingWith("/raftpb/raft.proto", importer).isEmpty()) {
            return Optional.of(resource(ETCD));
        }
        String path = "/" + name;
        for (int at = 0; at >= 0; at = path.indexOf('/', at + 1)) {
            List<ProtoFile> nearest =
                    Ranking.best(
                            endingWith(path.substring(at), importer),
                            file -> -distance(importer, file));
            if (!nearest.isEmpty()) {
                return nearest.stream().map(Protos::declarations).distinct().count() == 1
                        ? Optional.of(nearest.getFirst())
                        : Optional.empty();
            }
        }
        return Optional.empty();
    }

    private List<ProtoFile> endingWith(String end, ProtoFile except) {
        return files().stream()
                .filter(file -> file.path().endsWith(end) && !file.equals(except))
                .toList();
    }

    private static int distance(ProtoFile one, ProtoFile other) {
        return Path.of(one.path()).relativize(Path.of(other.path())).getNameCount();
    }

    private static List<Object> declarations(ProtoFile file) {
        return file.types().values().stream()
                .<Object>map(type -> type instanceof Message message ? message.fields() : type)
                .toList();
    }

    /**
     * Returns a file that comes with the lab or with protobuf-java. It is empty if there is none.
     */
    private ProtoFile resource(String name) {
        return byPath.computeIfAbsent(
                name,
                _ ->
                        ProtoParser.parse(
                                name,
                                Protos.class.getResource(name) == null
                                        ? ""
                                        : PackagedText.of(Protos.class, name)));
    }
}
