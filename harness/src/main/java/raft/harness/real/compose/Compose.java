package raft.harness.real.compose;

import raft.checker.history.TemporaryFiles;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Runs Docker Compose, which is a plugin of the docker command or a program of its own. Version 1
 * is supported too, because Debian 12 ships only that version.
 */
final class Compose {
    private static final List<List<String>> NAMES =
            List.of(List.of("docker", "compose"), List.of("docker-compose"));

    /** Progress lines and warnings, which do not explain a failure. */
    private static final Pattern PROGRESS =
            Pattern.compile(
                    " *(Container|Network|Volume|Image|Service) .*"
                            + "|(Creating|Pulling|Recreating|Starting) .*"
                            + "|time=.*level=warning.*|WARNING: .*");

    private static final String PROFILES = "COMPOSE_PROFILES";
    private static final int WORDS_MAX = 500;

    private final List<String> name;

    private final boolean isVersionOne;

    Compose(List<String> name) throws IOException {
        this.name = name;
        this.isVersionOne = run(List.of("version", "--short")).startsWith("1.");
    }

    /**
     * Finds Compose on this machine.
     *
     * @throws IOException if it is missing; the message says what to do
     */
    static Compose find() throws IOException {
        for (List<String> name : NAMES) {
            try {
                return new Compose(name);
            } catch (IOException e) {
                // This one is missing; try the next one.
            }
        }
        throw new IOException(
                "Docker Compose is missing; install it, for example with 'apt-get install"
                        + " docker-compose' (docs.docker.com/compose/install)");
    }

    /**
     * Returns a file as Compose reads it, with the services of all profiles.
     *
     * @param variables these override the user's
     */
    String config(Path file, Map<String, String> variables) throws IOException {
        Map<String, String> environment = new HashMap<>(variables);
        environment.put(PROFILES, "*");
        return run(environment, on(file, "config"));
    }

    private static List<String> on(Path file, String... command) {
        List<String> words = new ArrayList<>();
        ComposeFile.withBase(file).forEach(one -> words.addAll(List.of("-f", one.toString())));
        words.addAll(List.of(command));
        return words;
    }

    /**
     * Returns the services that {@code compose up} would start.
     *
     * @param profiles the profiles of each service; most services have none
     */
    Set<String> enabled(Path file, Map<String, List<String>> profiles) throws IOException {
        if (profiles.values().stream().allMatch(List::isEmpty)) {
            return profiles.keySet();
        }
        if (!isVersionOne) {
            try {
                return Set.copyOf(run(on(file, "config", "--services")).lines().toList());
            } catch (IOException e) {
                // A service depends on one whose profile is off. The lab starts dependencies
                // anyway.
            }
        }
        List<String> wanted = List.of(System.getenv().getOrDefault(PROFILES, "").split(" *, *"));
        return profiles.entrySet().stream()
                .filter(service ->
                        service.getValue().isEmpty()
                                || wanted.contains("*")
                                || !Collections.disjoint(service.getValue(), wanted))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /**
     * Runs a command.
     *
     * @return its standard output
     * @throws IOException if the command fails; the message quotes its error output
     */
    String run(List<String> arguments) throws IOException {
        return run(Map.of(), arguments);
    }

    /** Runs a command with more environment variables. */
    String run(Map<String, String> environment, List<String> arguments) throws IOException {
        List<String> command = new ArrayList<>(name);
        command.addAll(arguments);
        Path errors = TemporaryFiles.file("compose", ".err");
        try {
            ProcessBuilder builder =
                    new ProcessBuilder(command)
                            .redirectInput(Path.of("/dev/null").toFile())
                            .redirectError(errors.toFile());
            builder.environment().putAll(environment);
            Process process = builder.start();
            String output =
                    new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.waitFor() != 0) {
                throw new IOException(problem(Files.readString(errors), process.exitValue()));
            }
            return output;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while Compose was running", e);
        } finally {
            Files.delete(errors);
        }
    }

    /** Returns what Compose said about a failure, in one line. */
    static String problem(String errors, int status) {
        List<String> lines =
                errors.lines()
                        .map(line -> line.replaceAll("\u001b\\[[0-9;?]*[a-zA-Z]", ""))
                        .filter(line -> !line.isBlank() && !PROGRESS.matcher(line).matches())
                        .map(line -> line.strip().replaceFirst("^ERROR: ", ""))
                        .distinct()
                        .toList();
        String words = String.join(" ", lines.subList(Math.max(0, lines.size() - 3), lines.size()));
        return words.isEmpty()
                ? "Compose ended with exit status " + status
                : words.length() <= WORDS_MAX ? words : words.substring(0, WORDS_MAX) + "…";
    }
}
