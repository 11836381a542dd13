package raft.shell.init;

import raft.harness.support.files.ShellWords;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the programs of a project from its build files and entry points. */
final class MainPrograms {
    private final Project project;

    private MainPrograms(Project project) {
        this.project = project;
    }

    /** The program that is most likely the node comes first. */
    static List<MainProgram> of(Project project) {
        var finder = new MainPrograms(project);
        return Stream.of(
                        finder.go(),
                        finder.java(),
                        finder.rust(),
                        finder.cmake(),
                        finder.dotnet(),
                        finder.pythonCommands(),
                        finder.python(),
                        finder.node())
                .flatMap(programs -> programs)
                .sorted(Comparator.comparingInt(MainProgram::rank).reversed())
                .toList();
    }

    private Stream<String> sources(String namePattern, String textPattern) {
        Pattern wanted = Pattern.compile(textPattern);
        return project.files(namePattern).stream()
                .filter(file -> wanted.matcher(project.text(file)).find());
    }

    /** Returns a command line that runs in another folder. */
    static String in(String folder, String command) {
        return folder.isEmpty()
                ? command
                : "(cd " + ShellWords.quoted(folder) + " && " + command + ")";
    }

    private static String stem(String file) {
        return Project.name(file).replaceFirst("\\.\\w+$", "");
    }

    private Stream<MainProgram> go() {
        List<String> mains = sources("(?!raftlab_).*\\.go", "(?m)^func main\\(").toList();
        return mains.stream()
                .map(file -> {
                    String folder = Project.folder(file);
                    String name =
                            project.find(
                                            Project.join(folder, "go.mod"),
                                            "(?m)^module\\s+(\\S+?)(?:/v\\d+)?\\s*$")
                                    .map(Project::name)
                                    .orElse(project.folderName(folder));
                    // A binary that is there already comes from the user's usual build.
                    String binary =
                            Stream.of(name, Project.join(folder, name))
                                    .filter(project::isFile)
                                    .findFirst()
                                    .orElse("bin/" + name);
                    return goProgram(project, file, binary);
                });
    }

    /** Returns a program in Go that is built as this file. */
    static MainProgram goProgram(Project project, String source, String binary) {
        String folder = Project.folder(source);
        Optional<String> module = project.above(folder, "go.mod").map(Project::folder);
        String from = module.orElse(folder);
        List<String> files =
                project.children(folder).stream()
                        .filter(file -> file.matches("(?!.*(_test|raftlab_client)\\.go).*\\.go"))
                        .toList();
        List<String> own =
                files.stream()
                        .filter(file ->
                                file.equals(source) || !project.text(file).contains("\nfunc main("))
                        .toList();
        List<String> build =
                new ArrayList<>(List.of("go", "build", "-o", Project.from(from, binary)));
        if (module.isPresent() && own.equals(files)) {
            build.add(from.equals(folder) ? "." : "./" + Project.from(from, folder));
        } else {
            own.forEach(file -> build.add(Project.from(from, file)));
        }
        return new MainProgram(
                source,
                Project.name(binary),
                List.of("./" + binary),
                in(from, ShellWords.line(build)));
    }

    private Stream<MainProgram> java() {
        return sources("(?!LabClient).*\\.(java|kt)", "(void|fun) main\\s*\\(")
                .map(this::javaProgram);
    }

    private MainProgram javaProgram(String source) {
        String name =
                project.find(source, "(?m)^package\\s+([\\w.]+)")
                                .map(prefix -> prefix + ".")
                                .orElse("")
                        + stem(source)
                        + (source.endsWith(".kt") ? "Kt" : "");
        String folder = Project.folder(source);
        Optional<String> pom = project.above(folder, "pom.xml");
        Optional<String> gradle =
                project.above(folder, "build.gradle")
                        .or(() -> project.above(folder, "build.gradle.kts"));
        String module = Project.folder(pom.or(() -> gradle).orElse(""));
        String classPath = "classes:lib/*";
        String build =
                "javac -cp 'lib/*' -d classes $(find . -name '*.java' ! -name LabClient.java !"
                        + " -ipath '*test*')";
        if (pom.isPresent()) {
            classPath =
                    Project.join(module, "target/classes")
                            + ":"
                            + Project.join(module, "target/dependency/*");
            build =
                    in(
                            outermost("pom\\.xml", module),
                            "mvn -DskipTests package dependency:copy-dependencies");
        } else if (gradle.isPresent()) {
            String installed =
                    project.files("settings\\.gradle(\\.kts)?").stream()
                            .filter(file -> Project.folder(file).equals(module))
                            .flatMap(file ->
                                    project
                                            .find(
                                                    file,
                                                    "rootProject.name\\s*=\\s*['\"]([^'\"\n"
                                                            + "]+)")
                                            .stream())
                            .findFirst()
                            .orElse(project.folderName(module));
            boolean isApplication = project.text(gradle.get()).contains("application");
            String top = outermost("(build|settings)\\.gradle(\\.kts)?", module);
            classPath =
                    Project.join(
                            module,
                            isApplication
                                    ? "build/install/" + installed + "/lib/*"
                                    : "build/libs/*");
            build =
                    in(
                            top,
                            (project.isFile(Project.join(top, "gradlew")) ? "./gradlew" : "gradle")
                                    + (isApplication ? " assemble installDist" : " assemble"));
        }
        return new MainProgram(source, name, List.of("java", "-cp", classPath, name), build);
    }

    /** Returns the highest folder at or above a module that has such a build file. */
    private String outermost(String namePattern, String module) {
        return project.files(namePattern).stream()
                .map(Project::folder)
                .filter(folder -> !Project.from(folder, module).startsWith(".."))
                .findFirst()
                .orElse(module);
    }

    private Stream<MainProgram> rust() {
        return sources("(?!build\\.).*\\.rs", "fn main\\(")
                .flatMap(source ->
                        project
                                .above(Project.folder(source), "Cargo.toml")
                                .map(manifest -> rustProgram(source, manifest))
                                .stream());
    }

    private MainProgram rustProgram(String source, String manifest) {
        String path = Project.from(Project.folder(manifest), source);
        String named = "name\\s*=\\s*\"([\\w-]+)\"";
        String name =
                project.find(manifest, named + "\\s*path\\s*=\\s*\"" + Pattern.quote(path))
                        .or(() ->
                                project.find(manifest, named)
                                        .filter(_ -> path.equals("src/main.rs")))
                        .orElse(stem(path.replaceFirst("/main.rs$", "")));
        String top = outermost("Cargo\\.toml", Project.folder(manifest));
        boolean isExample = path.startsWith("examples/");
        String binary =
                Project.join(top, "target/release/" + (isExample ? "examples/" : "") + name);
        return new MainProgram(
                source,
                name,
                List.of("./" + binary),
                in(top, "cargo build --release" + (isExample ? " --examples" : "")));
    }

    private Stream<MainProgram> cmake() {
        Pattern executable =
                Pattern.compile("(?i)add_executable\\s*\\(\\s*([\\w.-]+)\\s+([\\w./-]*)");
        return project.files("CMakeLists\\.txt").stream()
                .flatMap(file ->
                        executable
                                .matcher(project.text(file))
                                .results()
                                .map(found -> {
                                    String folder = Project.folder(file);
                                    String binary =
                                            "./" + Project.join("build/" + folder, found.group(1));
                                    return new MainProgram(
                                            found.group(2).isEmpty()
                                                    ? file
                                                    : Project.join(folder, found.group(2)),
                                            found.group(1),
                                            List.of(binary),
                                            "cmake -B build && cmake --build" + " build");
                                }));
    }

    private Stream<MainProgram> dotnet() {
        return sources(".*\\.csproj", ">Exe<|Sdk\\.Web")
                .map(file ->
                        new MainProgram(
                                file,
                                stem(file),
                                List.of("dotnet", "bin/" + stem(file) + ".dll"),
                                "dotnet build -o bin " + ShellWords.quoted(file)));
    }

    /** Returns the commands that an installation of the package would provide. */
    private Stream<MainProgram> pythonCommands() {
        Pattern command = Pattern.compile("\\b([\\w-]++) *= *\"?([\\w.]++):([a-z_]++)");
        String path = project.isFolder("src") ? "src" : ".";
        return Stream.of("pyproject.toml", "setup.py", "setup.cfg")
                .flatMap(file -> command.matcher(project.text(file)).results())
                .map(found ->
                        new MainProgram(
                                Project.join(path, found.group(2).replace('.', '/') + ".py"),
                                found.group(1),
                                List.of(
                                        "env",
                                        "PYTHONPATH=" + path,
                                        "python3",
                                        "-c",
                                        "from %s import %s as main; main()"
                                                .formatted(found.group(2), found.group(3))),
                                ""))
                .filter(program -> project.isFile(program.source()));
    }

    private Stream<MainProgram> python() {
        return sources(".*\\.py", "__main__|sys\\.argv|parse_args")
                .map(file -> {
                    boolean isInPackage =
                            file.contains("/")
                                    && project.isFile(Project.folder(file) + "/__init__.py");
                    String module = file.replaceFirst("(/__main__)?\\.py$", "").replace('/', '.');
                    return new MainProgram(
                            file,
                            Project.name(file),
                            isInPackage
                                    ? List.of("python3", "-m", module)
                                    : List.of("python3", file),
                            "");
                });
    }

    private Stream<MainProgram> node() {
        return sources(".*\\.[mc]?[jt]s", "process\\.argv|\\.listen\\(")
                .map(file ->
                        new MainProgram(
                                file,
                                Project.name(file),
                                file.endsWith("ts")
                                        ? List.of("npx", "tsx", file)
                                        : List.of("node", file),
                                ""));
    }
}
