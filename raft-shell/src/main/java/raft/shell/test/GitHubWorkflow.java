package raft.shell.test;

import com.google.common.base.Splitter;

import raft.harness.search.kept.KeptFindings;
import raft.harness.search.shards.Shard;
import raft.harness.support.files.ShellWords;
import raft.shell.command.DurationOption;

import tools.jackson.databind.json.JsonMapper;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The workflow of GitHub Actions that runs a {@link ShardJob}, and what the user must add to it.
 */
final class GitHubWorkflow {
    /** GitHub ends a job after six hours. The job also builds, and uploads its results. */
    private static final int BUDGET_HOURS_MAX = 5;

    /** The options that may name files or images of the user. */
    private static final List<String> OF_PROJECT =
            List.of("--run", "--bin", "--compose", "--node-image", "--client", "--system");

    /** A runner has these folders too. */
    private static final List<String> SYSTEM_FOLDERS = List.of("/usr", "/bin", "/etc", "/dev");

    private final ShardJob job;
    private final RepositoryLayout layout;
    private final boolean isShortened;

    /**
     * @param usualBudget the command's budget if the job names none
     */
    GitHubWorkflow(ShardJob asked, String usualBudget, RepositoryLayout layout) {
        String budget = asked.has("--budget") ? asked.values("--budget").getLast() : usualBudget;
        Duration most = Duration.ofHours(BUDGET_HOURS_MAX);
        this.isShortened = new DurationOption().convert(budget).compareTo(most) > 0;
        this.job = isShortened ? asked.with("--budget", BUDGET_HOURS_MAX + "h") : asked;
        this.layout = layout;
    }

    String text() throws IOException {
        String setUp =
                new JobTemplate("github-set-up.yml")
                        .withPart("submodules", layout.hasSubmodules())
                        .withPart("java", layout.isOfLab())
                        .withPart("download", layout.lab() == null)
                        .text();
        List<Integer> numbers = Shard.split(job.shardCount()).stream().map(Shard::number).toList();
        String own = " --shards " + job.shardCount() + " --on github --dry-run";
        return new JobTemplate("github.yml")
                .withPart("namespaces", job.has("--run"))
                .withPart("build", hasProject())
                .withPart("secrets", !job.secrets().isEmpty())
                .withPart("variables", !job.variables().isEmpty())
                .withPart("nights", job.command().equals("nightly"))
                .with("PRINTED_BY", lab(folder()) + " " + job.arguments() + own)
                .with("NAME", job.command())
                .with("NUMBERS", numbers.toString())
                .with("SET_UP", setUp.stripTrailing())
                .with("FOLDER", JsonMapper.shared().writeValueAsString(layout.folder()))
                .with("SECRETS", lines(job.secrets().stream().map(GitHubWorkflow::mapping)))
                .with("VARIABLE_CHECKS", lines(job.variables().stream().map(GitHubWorkflow::check)))
                .with("SHARD_COMMAND", shardCommand())
                .with("REPLAY_COMMAND", lab(folder()) + " replay " + KeptFindings.FOLDER)
                .with("MERGE_COMMAND", lab(layout.root()) + " " + job.command())
                .text();
    }

    private static String lines(Stream<String> lines) {
        return lines.collect(Collectors.joining("\n"));
    }

    private boolean hasProject() {
        return !layout.isOfLab() || OF_PROJECT.stream().anyMatch(job::has) || hasOwnBug();
    }

    private boolean hasOwnBug() {
        return job.values("--bug").stream().anyMatch(bug -> new File(bug).isFile());
    }

    /** Returns the folder in which the shards run. */
    private Path folder() {
        return hasProject() ? layout.workingFolder() : layout.root();
    }

    private String lab(Path from) {
        return ShellWords.quoted(layout.labCommand(from));
    }

    private String shardCommand() {
        String options =
                ShellWords.line(job.options())
                        // GitHub would take this for the start of an expression.
                        .replace("${{", "${{ '${{' }}");
        // Each run of the workflow needs a new seed, which all its shards share.
        String seed = job.has("--seed") ? "" : "--seed ${{ github.run_number }}000000";
        String shard = "--shard ${{ matrix.shard }}/" + job.shardCount();
        return Stream.of(lab(folder()), job.command(), inWorkspace(options), seed, shard)
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining(" "));
    }

    /** Moves absolute paths in the repository to where the runner checks it out. */
    private String inWorkspace(String options) {
        String root = "(?<![\\w./-])" + Pattern.quote(layout.root().toString()) + "(?![\\w.-])";
        return options.replaceAll(root, Matcher.quoteReplacement("${{ github.workspace }}"));
    }

    // ---- Variables that the nodes take from the environment ----

    /** Returns a name that GitHub allows for a secret. */
    private static String secretName(String variable) {
        String name = variable.toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9_]", "_");
        return name.matches("(GITHUB_|[0-9]).*") ? "RAFT_" + name : name;
    }

    private static String mapping(String variable) {
        return variable + ": ${{ secrets." + secretName(variable) + " }}";
    }

    /** Returns a line of the script. GitHub turns a missing secret into an empty value. */
    private static String check(String variable) {
        String error =
                ShardJob.isSecret(variable)
                        ? "The secret %s is missing. Add it in the repository's settings."
                                .formatted(secretName(variable))
                        : "The variable %s is missing. Set it under env: in this workflow."
                                .formatted(variable);
        return "[ -n \"$(printenv %s)\" ] || { echo %s; exit 1; }"
                .formatted(ShellWords.quoted(variable), ShellWords.quoted("::error::" + error));
    }

    // ---- For the user ----

    /** Returns what the user must do or know before the workflow can run, one sentence each. */
    List<String> advice() {
        List<String> advice = new ArrayList<>();
        if (layout.lab() == null) {
            advice.add(
                    "set the repository's secret RAFT_LAB_URL to the URL of your copy of the lab:"
                            + " a release for Linux x64 (.tar.gz, from docker/release), or a Git"
                            + " repository");
        }
        for (String variable : job.variables()) {
            advice.add(
                    ShardJob.isSecret(variable)
                            ? "set the repository's secret " + secretName(variable)
                            : "set "
                                    + variable
                                    + " under env: in the workflow, if runners lack it");
        }
        if (hasProject()) {
            advice.add(
                    "fill in the step \"Build your project\", if your nodes or your client need a"
                            + " build, an image or libraries");
        }
        for (String path : pathsOutside()) {
            advice.add(path + " is outside of the repository, so that step must create it");
        }
        if (isShortened) {
            advice.add(
                    "each shard runs for %dh, because GitHub ends a job after 6h; add --shards to test more"
                            .formatted(BUDGET_HOURS_MAX));
        }
        return advice;
    }

    /** Returns the files of this machine that the options name, but a checkout lacks. */
    private List<String> pathsOutside() {
        return job.options().stream()
                .flatMap(Splitter.onPattern("[\\s=:'\"]+")::splitToStream)
                .filter(word -> word.matches("(/|\\.\\./)[^\\x00]+"))
                .filter(word -> isOutside(layout.workingFolder().resolve(word).normalize()))
                .distinct()
                .toList();
    }

    private boolean isOutside(Path path) {
        return path.toFile().exists()
                && path.getNameCount() > 1
                && !path.startsWith(layout.root())
                && SYSTEM_FOLDERS.stream().noneMatch(path::startsWith);
    }
}
