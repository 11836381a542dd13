package raft.shell.init;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Recognises the commands that start a program of the project.
 *
 * <p>A command such as {@code go run} becomes the built program, because a node has no network to
 * fetch libraries, and would compile at each restart.
 */
final class Launchers {
    /**
     * @param program tells the lines of different programs apart
     * @param build the command that must run first, or ""
     */
    record Launch(StartLine line, String program, String build) {}

    private final Project project;
    private final List<MainProgram> programs;

    Launchers(Project project, List<MainProgram> programs) {
        this.project = project;
        this.programs = programs;
    }

    /** Returns nothing for any other command, and for clients and tools. */
    Optional<Launch> recognise(StartLine line) {
        if (line.words().isEmpty()
                || line.words().stream().anyMatch(word -> word.matches("(?i)get|put|set|client"))) {
            return Optional.empty();
        }
        String first = line.words().getFirst().replaceFirst("\\.exe$", "");
        boolean isRun = line.words().indexOf("run") == 1;
        Optional<Launch> launch =
                switch (Project.name(first).replaceFirst("^py(thon[\\d.]*)?$", "python")) {
                    case "go" -> isRun ? goRun(line) : Optional.empty();
                    case "cargo" -> isRun ? toolRun(line, ".rs") : Optional.empty();
                    case "dotnet" -> isRun ? toolRun(line, ".csproj") : Optional.empty();
                    case "mvn", "mvnw", "gradle", "gradlew" -> javaTask(line);
                    case "java" -> java(line);
                    case "python" -> script(line, project.isFile(first) ? first : "python3");
                    case "node",
                            "npx",
                            "tsx",
                            "ts-node",
                            "deno",
                            "bun",
                            "ruby",
                            "sh",
                            "bash",
                            "uv",
                            "poetry",
                            "uvicorn" ->
                            first.contains("/") ? binary(line, first) : script(line, first);
                    case "npm", "yarn", "pnpm" -> script(line, first).or(() -> packageScript(line));
                    default -> first.startsWith("-") ? bareArguments(line) : binary(line, first);
                };
        return launch.filter(found -> !MainProgram.isTool(found.program));
    }

    /** Many READMEs list only what to enter in an IDE. */
    private Optional<Launch> bareArguments(StartLine line) {
        List<String> words = line.words();
        if (words.stream().allMatch(word -> word.matches("-D[\\w.]+=.+"))) {
            // A property that comes twice belongs to the next node.
            long count = words.stream().map(word -> word.split("=", 2)[0]).distinct().count();
            return javaProgram(line)
                    .map(program -> withOptions(program, words.stream().limit(count).toList()))
                    .map(program -> launch(program, line, List.of()));
        }
        boolean isWhole = words.stream().filter(word -> word.matches("--?[a-z].*")).count() >= 3;
        return programs.stream()
                .filter(_ -> isWhole)
                .findFirst()
                .map(program -> launch(program, line, words));
    }

    private static MainProgram withOptions(MainProgram program, List<String> ofJvm) {
        List<String> command = new ArrayList<>(program.words());
        command.addAll(1, ofJvm);
        return new MainProgram(program.source(), program.name(), command, program.build());
    }

    /** Returns the line that starts a program with these arguments. */
    static Launch launch(MainProgram program, StartLine line, List<String> arguments) {
        List<String> words = Stream.concat(program.words().stream(), arguments.stream()).toList();
        return new Launch(
                new StartLine(line.origin(), "", line.variables(), words),
                program.isIn(".go") ? program.source() : program.name(),
                program.build());
    }

    /** As {@link #launch}, but stays in the line's folder, where its files may be. */
    private static Launch launchInPlace(MainProgram program, StartLine line, int firstArgument) {
        Launch atTop =
                launch(program, line, line.words().subList(firstArgument, line.words().size()));
        boolean isInside = !Project.from(line.folder(), program.source()).startsWith("..");
        if (program.words().size() > 1 || !isInside) {
            return atTop;
        }
        String path = Project.from(line.folder(), Project.join("", program.words().getFirst()));
        return new Launch(
                moved(atTop.line, line.folder(), path.startsWith("..") ? path : "./" + path),
                atTop.program,
                atTop.build);
    }

    private static StartLine moved(StartLine line, String folder, String first) {
        return new StartLine(
                line.origin(),
                folder,
                line.variables(),
                Stream.concat(Stream.of(first), line.words().stream().skip(1)).toList());
    }

    private Stream<MainProgram> programsIn(String extension) {
        return programs.stream().filter(program -> program.isIn(extension));
    }

    private Optional<Launch> goRun(StartLine line) {
        List<String> rest =
                line.words().stream()
                        .skip(2)
                        .dropWhile(word -> !word.matches("(?!-).*[./].*"))
                        .toList();
        List<String> targets =
                rest.stream()
                        .limit(
                                Math.max(
                                        1,
                                        rest.stream()
                                                .takeWhile(word -> word.endsWith(".go"))
                                                .count()))
                        .toList();
        List<String> paths =
                Stream.of(line.folder(), "")
                        .flatMap(folder ->
                                targets.stream()
                                        .map(target ->
                                                Project.join(folder, target.replace("*.go", ""))))
                        .toList();
        return paths.stream()
                .flatMap(path ->
                        programsIn(".go")
                                .filter(program ->
                                        program.source().equals(path)
                                                || ("/" + path)
                                                        .endsWith(
                                                                "/"
                                                                        + Project.folder(
                                                                                program.source()))))
                .findFirst()
                .or(() ->
                        programsIn(".go")
                                .filter(_ ->
                                        !targets.isEmpty()
                                                && !MainProgram.isTool(targets.toString()))
                                .findFirst())
                .map(program ->
                        launchInPlace(
                                program, line, line.words().size() - rest.size() + targets.size()));
    }

    /** Takes {@code cargo run} and {@code dotnet run}. */
    private Optional<Launch> toolRun(StartLine line, String extension) {
        List<String> words = line.words();
        int end = 2;
        String named = "";
        for (;
                end < words.size()
                        && words.get(end)
                                .matches("-[pqr]|--(bin|package|example|project|release|quiet)");
                end++) {
            if (!words.get(end).matches("-[qr]|--release|--quiet") && end + 1 < words.size()) {
                named = words.get(++end);
            }
        }
        String name = named;
        int firstArgument = Math.max(end, words.indexOf("--") + 1);
        return programsIn(extension)
                .filter(program -> program.name().equals(name))
                .findFirst()
                .or(() ->
                        programsIn(extension)
                                .filter(program -> program.source().contains(name))
                                .findFirst())
                .map(program -> launchInPlace(program, line, firstArgument));
    }

    private Optional<MainProgram> javaProgram(StartLine line) {
        List<MainProgram> all = Stream.concat(programsIn(".java"), programsIn(".kt")).toList();
        return all.stream()
                .filter(program ->
                        line.words().stream().anyMatch(word -> word.endsWith(program.name())))
                .findFirst()
                .or(() -> all.stream().findFirst());
    }

    private Optional<Launch> javaTask(StartLine line) {
        return line.arguments().stream()
                .filter(argument -> argument.name().matches(".*(args|arguments)=?"))
                .findFirst()
                .flatMap(arguments ->
                        javaProgram(line)
                                .map(program ->
                                        launch(
                                                program,
                                                line,
                                                ScriptVariables.words(arguments.value()))));
    }

    private Optional<Launch> java(StartLine line) {
        List<String> words = line.words();
        int jarAt = words.indexOf("-jar") + 1;
        if (jarAt > 0 && jarAt < words.size()) {
            String jar = words.get(jarAt);
            String folder =
                    project.isFolder(Project.join(line.folder(), "src")) ? line.folder() : "";
            return Optional.of(
                    new Launch(
                            moved(line, folder, "java"),
                            Project.name(jar),
                            javaProgram(line).map(MainProgram::build).orElse("")));
        }
        MainProgram program = javaProgram(line).orElse(null);
        if (program == null || !words.contains(program.name())) {
            return Optional.empty();
        }
        // The class path must fit the build command that the draft names.
        int classAt = words.indexOf(program.name());
        List<String> options =
                words.stream()
                        .limit(classAt)
                        .filter(word -> word.matches("-[DX].*|--enable-preview"))
                        .toList();
        return Optional.of(
                launch(
                        withOptions(program, options),
                        line,
                        words.subList(classAt + 1, words.size())));
    }

    private Optional<Launch> script(StartLine line, String interpreter) {
        for (String word : line.words().stream().skip(1).limit(3).toList()) {
            String module = word.replaceFirst(":\\w+$", "").replace('.', '/');
            List<String> files =
                    word.matches(".*\\.(py|[mc]?[jt]s|rb|sh)")
                            ? List.of(word)
                            : List.of(module + ".py", module + "/__main__.py");
            for (String folder : List.of(line.folder(), "", "src")) {
                if (files.stream().anyMatch(file -> project.isFile(Project.join(folder, file)))) {
                    String build =
                            word.endsWith(".sh") && !programs.isEmpty()
                                    ? programs.getFirst().build()
                                    : "";
                    return Optional.of(new Launch(moved(line, folder, interpreter), word, build));
                }
            }
            if (word.matches("(\\./)?(dist|build)/.*\\.js")) {
                return Optional.of(
                        new Launch(
                                moved(line, "", interpreter),
                                word,
                                "npm install && npm run build"));
            }
        }
        return Optional.empty();
    }

    private Optional<Launch> packageScript(StartLine line) {
        String name =
                line.words().stream()
                        .skip(1)
                        .filter(word -> !word.equals("run"))
                        .findFirst()
                        .orElse("");
        return project.above(line.folder(), "package.json")
                .filter(file -> project.text(file).contains('"' + name + "\":"))
                .map(file ->
                        new Launch(
                                moved(line, Project.folder(file), line.words().getFirst()),
                                name,
                                ""));
    }

    private Optional<Launch> binary(StartLine line, String path) {
        String name = Project.name(path);
        Optional<MainProgram> named =
                programs.stream().filter(program -> program.name().equals(name)).findFirst();
        boolean isLocal = path.matches("[\\w.][\\w./-]*/[\\w.-]+|\\./[\\w.-]+");
        Optional<String> folder =
                Stream.of(line.folder(), "")
                        .filter(from -> isLocal && project.isFile(Project.join(from, path)))
                        .findFirst();
        if (name.matches(".*\\.[a-z]+")) {
            // Git may have lost the permission to execute a script.
            String interpreter =
                    folder.flatMap(from ->
                                    project.find(
                                            Project.join(from, path),
                                            "^#!.*?\\b(bash|sh|python|node|ruby)"))
                            .orElse("");
            StartLine whole =
                    new StartLine(
                            line.origin(),
                            line.folder(),
                            line.variables(),
                            Stream.concat(Stream.of(interpreter), line.words().stream()).toList());
            return interpreter.isEmpty() ? Optional.empty() : recognise(whole);
        }
        boolean looksLikeCommand =
                path.matches("(\\.*|~|bin|build|target)/.*[^/]")
                        || line.words().stream()
                                .skip(1)
                                .limit(2)
                                .anyMatch(word -> word.matches("--?\\w.*"));
        if (MainProgram.isTool(name)
                || !looksLikeCommand
                || (named.isEmpty() && !path.contains("/"))) {
            return Optional.empty();
        }
        Optional<MainProgram> program =
                named.or(
                        () -> programs.stream().filter(one -> one.words().size() == 1).findFirst());
        if (folder.isPresent() || (program.isEmpty() && isLocal)) {
            return Optional.of(
                    new Launch(
                            moved(line, folder.orElse(line.folder()), path),
                            name,
                            folder.isEmpty() && project.isFile("Makefile") ? "make" : ""));
        }
        return program.map(found ->
                launchInPlace(
                        isLocal && found.isIn(".go") ? builtAs(found, line, path) : found,
                        line,
                        1));
    }

    /** Keeps the README's name for a program in Go, so that the README's own build fits too. */
    private MainProgram builtAs(MainProgram program, StartLine line, String path) {
        String folder =
                Project.from(line.folder(), program.source()).startsWith("..") ? "" : line.folder();
        String binary = Project.join(folder, path);
        return project.isFolder(binary) || binary.startsWith("..")
                ? program
                : MainPrograms.goProgram(project, program.source(), binary);
    }
}
