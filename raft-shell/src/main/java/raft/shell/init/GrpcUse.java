package raft.shell.init;

import java.util.List;
import java.util.regex.Pattern;

/** Decides whether a project uses gRPC. A .proto file may be unused, or describe only messages. */
final class GrpcUse {
    /** A line that shows the use of gRPC in files with these names. */
    private record Sign(String files, Pattern line) {
        Sign(String files, String line) {
            this(files, Pattern.compile(line, Pattern.CASE_INSENSITIVE));
        }
    }

    /** Connect's servers speak gRPC too. */
    private static final String GO_LIBRARY =
            "(google\\.golang\\.org/grpc|connectrpc\\.com/connect|github\\.com/bufbuild/connect-go)";

    private static final List<Sign> SIGNS =
            List.of(
                    new Sign("go\\.mod", GO_LIBRARY + " (?!.*// indirect)"),
                    new Sign(
                            "pom\\.xml|.*\\.(gradle(\\.kts)?|sbt|versions\\.toml|[cf]sproj|props|cmake)"
                                + "|CMakeLists\\.txt|conanfile\\..*|vcpkg\\.json|meson\\.build"
                                + "|BUILD(\\.bazel)?|package\\.json|Gemfile|mix\\.exs",
                            "grpc"),
                    new Sign("Cargo\\.toml", "\\btonic\\b|grpc"),
                    new Sign(
                            ".*requirements.*\\.(txt|in)|pyproject\\.toml|setup\\.(py|cfg)|Pipfile",
                            "\\bgrpc(io|lib)\\b"),
                    new Sign("Makefile", "-lgrpc|grpc\\+\\+"),
                    new Sign(".*\\.go", "\"" + GO_LIBRARY),
                    new Sign(".*\\.(java|kt|scala|cs)", "^(import|(global )?using) .*\\bgrpc\\b"),
                    new Sign(".*\\.rs", "\\b(tonic|grpcio)(_build)?::"),
                    new Sign(".*\\.(c|cc|cpp|cxx|h|hh|hpp)", "^# *include *[<\"]grpc"),
                    new Sign(".*\\.py", "^(import|from) .*(\\bgrpc(lib)?|_pb2_grpc)\\b"),
                    new Sign(
                            ".*\\.([mc]?[jt]s|rb)",
                            "\\b(from|import|require)"
                                    + " *\\(?['\"](npm:)?(@grpc/|(nice-)?grpc|@connectrpc/)"));

    private static final String SOURCES = ".*\\.(go|java|kt|cs|rs|c|cc|cpp|cxx|py|[mc]?[jt]s)";

    private static final Pattern COMMENT =
            Pattern.compile(
                    "(?s)<!--.*?(-->|\\z)|(?m:^[ \\t]*+/\\*).*?(\\*/|\\z)"
                            + "|(?m:^|(?<=\\s))(//(?! indirect)|#(?! *include))[^\\n]*+");

    /** These entries of a manifest describe the project, and name no dependency. */
    private static final Pattern PROSE = Pattern.compile("(?i)[<\"]?(description|keywords)\\b");

    private GrpcUse() {}

    /** Also returns true if the project has no sources, such as a folder with a built server. */
    static boolean isLikelyIn(Project project) {
        return project.files(SOURCES).isEmpty()
                || !project.files("grpc-.*\\.jar").isEmpty()
                || SIGNS.stream().anyMatch(sign -> has(project, sign));
    }

    private static boolean has(Project project, Sign sign) {
        return project.files(sign.files).stream()
                .flatMap(file -> COMMENT.matcher(project.text(file)).replaceAll("").lines())
                .map(String::strip)
                .filter(line -> !PROSE.matcher(line).lookingAt())
                .anyMatch(line -> sign.line.matcher(line).find());
    }
}
