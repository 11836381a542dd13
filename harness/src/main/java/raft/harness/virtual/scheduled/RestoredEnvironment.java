package raft.harness.virtual.scheduled;

import org.jspecify.annotations.Nullable;

import raft.harness.plan.SavedNodeEnvironment;
import raft.harness.real.netns.WritableFolders;
import raft.harness.support.files.ShellWords;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Gives programs the memory layout of a saved run: its paths, its user, and variables of the same
 * names and lengths. They also get its date. They still run today's files.
 *
 * <p>The project and the home folder also appear at their old paths. A variable that is missing
 * today, or has another length, gets a filler. That is wrong for a variable that the program needs,
 * so such a run counts only if it has the original's history.
 *
 * <p>The saved run may be a stranger's. So nothing from it may choose which code runs.
 */
public final class RestoredEnvironment {

    /** Linux starts no program with a longer variable. */
    private static final long VALUE_BYTES_MAX = 128 << 10;

    private static final String SECOND_NAME = "$RAFT_SCRATCH/moved-";
    private static final int VARIABLES_MAX = 1_000;
    private static final String PYTHON_PATH = "PYTHONPATH";

    /** A name of a user, a locale or a time zone, which cannot lead to any file. */
    private static final Pattern PLAIN_NAME = Pattern.compile("(?!/|.*\\.\\.)[\\w.@+:/-]*");

    /**
     * Shows the folder $1 at the path $2. If that path cannot be created, a copy of the folder
     * above it with the same entries covers that folder first.
     */
    private static final String SHOW =
            """
            mkdir -p "$2" 2>/dev/null && exec mount -n --rbind "$1" "$2"
            above=$(dirname "$2")
            until [ -d "$above" ]; do above=$(dirname "$above"); done
            cover=$1-cover
            mkdir "$cover" && mount -n -t tmpfs -o mode=755,size=1m none "$cover" && mount -n --make-unbindable "$cover" || exit
            for entry in "${above%/}"/* "${above%/}"/.[!.]*; do
              copy=$cover/${entry##*/}
              if [ -L "$entry" ]; then cp -P "$entry" "$copy"
              elif [ -d "$entry" ]; then mkdir "$copy" && mount -n --rbind "$entry" "$copy"
              elif [ -e "$entry" ]; then : >"$copy" && mount -n --bind "$entry" "$copy"
              fi
            done
            place=$cover/${2#"$above"}
            mkdir -p "$place" && mount -n --rbind "$1" "$place" && mount -n --make-private "$cover" && mount -n --rbind "$cover" "$above"
            """;

    /** A folder of today, and its path in the saved run. */
    private record Move(Path today, Path then) {
        String apply(String text) {
            return ShellWords.withMoved(text, today, then);
        }
    }

    private final List<Move> moves;
    private final @Nullable SavedNodeEnvironment saved;
    private final Map<String, String> inherited;

    /** What the wall clocks show at the start. */
    public final Instant date;

    private RestoredEnvironment(
            List<Move> moves,
            @Nullable SavedNodeEnvironment saved,
            Map<String, String> inherited,
            Instant date) {
        this.moves = moves;
        this.saved = saved;
        this.inherited = inherited;
        this.date = date;
    }

    /**
     * Restores nothing, and chooses the date of new runs.
     *
     * @throws IOException with one sentence for the user
     */
    public static RestoredEnvironment none() throws IOException {
        Instant date = StartDate.ofNewRun(System.getenv(StartDate.VARIABLE), Instant.now());
        return new RestoredEnvironment(List.of(), null, Map.of(), date);
    }

    /**
     * @param folder the one in which the nodes start today
     * @param levelsUp how many folders above that one belong to the project
     */
    public static RestoredEnvironment of(SavedNodeEnvironment saved, Path folder, int levelsUp)
            throws IOException {
        Map<String, String> inherited = Variables.inherited();
        List<Move> moves = new ArrayList<>();
        add(moves, folder.toRealPath().toString(), saved.folder(), levelsUp);
        add(moves, inherited.getOrDefault("HOME", ""), saved.values().getOrDefault("HOME", ""), 0);
        return new RestoredEnvironment(moves, saved, inherited, dateOf(saved));
    }

    /**
     * @throws IOException with one sentence for the user
     */
    public static Instant dateOf(SavedNodeEnvironment saved) throws IOException {
        Instant date = StartDate.parse(saved.date());
        if (date == null) {
            throw new IOException(
                    "the schedule's \"date\" is invalid; undo your edit, or remove that field");
        }
        return date;
    }

    private static void add(List<Move> moves, String today, String then, int levelsUp) {
        if (!today.startsWith("/") || !then.matches("/\\P{Cntrl}*")) {
            return;
        }
        Path up = Path.of("../".repeat(levelsUp));
        var move =
                new Move(
                        Path.of(today).resolve(up).normalize(),
                        Path.of(then).resolve(up).normalize());
        if (!move.today.equals(move.then)
                && move.today.getParent() != null
                && Files.isDirectory(move.today)
                && mayCover(move.then)) {
            moves.add(move);
        }
    }

    /**
     * In an image, a project may be in a folder such as /usr/src/app, which other machines lack.
     */
    private static boolean mayCover(Path folder) {
        try {
            Path real = folder.toRealPath();
            return real.getParent() != null && !WritableFolders.isOfSystem(real);
        } catch (IOException e) {
            return !WritableFolders.isOfSystem(folder) || folder.startsWith("/usr/src");
        }
    }

    /**
     * Returns the commands that show the folders at their old paths, for a shell in a host's
     * mounts.
     */
    String mounts() {
        List<String> commands = new ArrayList<>();
        // One mount may hide the folder of the next, so each gets a second name first.
        for (int i = 0; i < moves.size(); i++) {
            commands.add(
                    "mkdir %1$s%2$d && mount -n --rbind %3$s %1$s%2$d"
                            .formatted(
                                    SECOND_NAME,
                                    i,
                                    ShellWords.quoted(moves.get(i).today.toString())));
        }
        // The project may be in the home folder, so it comes last. Only a process that enters the
        // mounts again sees a covered root.
        for (int i = moves.size() - 1; i >= 0; i--) {
            commands.add(
                    "nsenter --mount=/proc/self/ns/mnt bash -c %s show %s%d %s"
                            .formatted(
                                    ShellWords.quoted(SHOW),
                                    SECOND_NAME,
                                    i,
                                    ShellWords.quoted(moves.get(i).then.toString())));
        }
        return String.join(" && ", commands);
    }

    /** Returns what nodes get that start in this folder. */
    public SavedNodeEnvironment given(Path folder, List<Path> interpreters) throws IOException {
        return saved == null ? Variables.today(folder, interpreters, date) : saved;
    }

    /** Returns the user and group of the saved run, or "". */
    public String ids() {
        return saved == null ? "" : saved.ids();
    }

    /** Returns a text with the old paths. */
    String moved(String text) {
        return moves.stream()
                .map(move -> move.apply(text))
                .filter(changed -> !changed.equals(text))
                .findFirst()
                .orElse(text);
    }

    /**
     * Returns a program's variables.
     *
     * @param own those that the lab or {@code --env} has set; they keep their meaning
     */
    SortedMap<String, String> variables(SortedMap<String, String> given, Set<String> own) {
        if (saved == null) {
            return given;
        }
        SortedMap<String, String> all = new TreeMap<>();
        saved.lengths().entrySet().stream()
                .filter(one ->
                        one.getKey().matches("[^=\0]+")
                                && one.getValue() >= 0
                                && one.getValue() < VALUE_BYTES_MAX)
                .limit(VARIABLES_MAX)
                .forEach(one ->
                        all.put(
                                one.getKey(),
                                value(
                                        one.getKey(),
                                        one.getValue(),
                                        saved.values().get(one.getKey()))));
        String pythonPath = all.getOrDefault(PYTHON_PATH, "");
        given.forEach((name, value) -> {
            if (own.contains(name) || !value.equals(inherited.get(name))) {
                all.put(name, moved(value));
            }
        });
        // A node gets the inherited path after a folder of the lab.
        String[] parts = given.getOrDefault(PYTHON_PATH, "").split(":", 2);
        if (own.contains(PYTHON_PATH)
                && (parts.length == 1 ? "" : parts[1])
                        .equals(inherited.getOrDefault(PYTHON_PATH, ""))) {
            all.put(PYTHON_PATH, parts[0] + (pythonPath.isEmpty() ? "" : ":" + pythonPath));
        }
        return all;
    }

    private String value(String name, long length, @Nullable String then) {
        String today = moved(inherited.getOrDefault(name, ""));
        if (name.equals("PATH")) {
            return then == null ? today : searchPath(then, today);
        }
        if (then != null
                && Variables.SAVED.matcher(name).matches()
                && PLAIN_NAME.matcher(then).matches()
                && !name.matches("HOME|TMPDIR")) {
            return then;
        }
        if (name.equals("TMPDIR")
                && Variables.length(today) != length
                && length >= "/tmp".length()) {
            return "/tmp" + "/".repeat((int) length - "/tmp".length());
        }
        return Variables.length(today) == length ? today : filler(length);
    }

    /** Keeps those folders of the saved search path that today's has too. */
    private static String searchPath(String then, String today) {
        List<String> trusted = List.of((today + ":/usr/bin:/bin:/usr/sbin:/sbin").split(":", -1));
        return Stream.of(then.split(":", -1))
                .map(folder ->
                        trusted.contains(folder)
                                ? folder
                                : filler(Math.max(1, Variables.length(folder))))
                .collect(Collectors.joining(":"));
    }

    /** As a path, it leads to no file. */
    private static String filler(long length) {
        return length == 0 ? "" : "/" + "_".repeat((int) length - 1);
    }
}
