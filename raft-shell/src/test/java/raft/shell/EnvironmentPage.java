package raft.shell;

import static raft.shell.Markdown.codes;
import static raft.shell.Markdown.row;
import static raft.shell.Markdown.table;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Declares the environment variables that concern users, and writes docs/reference/environment.md.
 * {@link EnvironmentVariablesTest} compares the declarations with the sources.
 */
final class EnvironmentPage {
    /** One row of the page. Its names are separated by spaces. */
    private record Variable(String names, String meaning) {
        List<String> each() {
            return List.of(names.split(" "));
        }
    }

    private record Section(String heading, String introduction, List<Variable> variables) {
        Section(String heading, String introduction, Variable... variables) {
            this(heading, introduction, List.of(variables));
        }
    }

    private static final String INTRODUCTION =
            """
            # Reference: environment variables

            This page lists the variables that you can set for the lab, and then those that the lab sets for your nodes and clients.
            To give your nodes a variable of your own, use `--env NAME=VALUE`.
            """;

    private static final List<Section> SECTIONS =
            List.of(
                    new Section(
                            "Tests",
                            "These variables change what a run does.",
                            new Variable(
                                    "RAFT_DATE",
                                    "The date at which a run in [virtual time](../virtual-time.md)"
                                        + " starts, such as `2027-01-15` or `2027-01-15T08:00:00Z`."
                                        + " Default: the next midnight UTC."),
                            new Variable(
                                    "RAFT_HTTP_HEADERS",
                                    "HTTP headers for a login, one in each line. The lab and its"
                                            + " client kits send them with [their HTTP"
                                            + " requests](../clients.md) to your nodes, and the lab"
                                            + " masks them in saved runs."),
                            new Variable(
                                    "RAFT_TRUSTED_FOLDERS",
                                    "Folders in which the lab may use a"
                                        + " [`raft.options`](../options.md) file that belongs to"
                                        + " another user. Separate them with `:`; `*` stands for"
                                        + " all folders."),
                            new Variable(
                                    "GOFLAGS GO111MODULE GOPATH",
                                    "The lab uses these settings of Go when it compiles a Go"
                                            + " client. From `GOFLAGS`, it takes only `-tags`.")),
                    new Section(
                            "Terminal",
                            "These variables change what the lab prints, and where.",
                            new Variable(
                                    "NO_COLOR",
                                    "If it is set to any value, the lab prints no colours."),
                            new Variable(
                                    "COLUMNS",
                                    "The width of the tables that show a history, also in a pipe."
                                            + " Default: the width of the terminal."),
                            new Variable(
                                    "PAGER",
                                    "The program in which the shell shows long output. Default:"
                                            + " `less`."),
                            new Variable(
                                    "RAFT_SHELL_HISTORY",
                                    "The file in which the shell keeps the lines that you typed."
                                            + " Default: `~/.raft_history`."),
                            new Variable(
                                    "RAFT_DEBUG",
                                    "If it is set to any value, the lab prints a stack trace when"
                                            + " it fails with an error of its own."),
                            new Variable(
                                    "DISPLAY WAYLAND_DISPLAY",
                                    "On Linux, the lab opens a report in your browser only if one"
                                            + " of these variables is set.")),
                    new Section(
                            "Docker",
                            "The lab finds the Docker daemon as the `docker` command does.",
                            new Variable(
                                    "DOCKER_HOST",
                                    "The address of the Docker daemon: a Unix socket, or TCP"
                                        + " without TLS. Default: the address in the current Docker"
                                        + " context, or else `/var/run/docker.sock`."),
                            new Variable(
                                    "DOCKER_CONTEXT",
                                    "The Docker context to use if `DOCKER_HOST` is not set."),
                            new Variable(
                                    "DOCKER_CONFIG",
                                    "The folder with Docker's contexts and registry logins."
                                            + " Default: `~/.docker`."),
                            new Variable(
                                    "DOCKER_TLS_VERIFY",
                                    "The lab cannot reach a daemon through TLS, so it refuses a TCP"
                                            + " address in `DOCKER_HOST` if this variable turns TLS"
                                            + " on."),
                            new Variable(
                                    "COMPOSE_PROFILES",
                                    "The profiles of a [Compose file](../compose.md) whose services"
                                            + " are enabled, separated by commas."),
                            new Variable(
                                    "RAFT_NET_IMAGE",
                                    "Another image for the helper container that injects each"
                                        + " node's network faults. Default: an image that the lab"
                                        + " builds.")),
                    new Section(
                            "Java and the build",
                            "The script `raft` reads these variables before it starts the"
                                    + " lab. A release has its own Java and needs no build, so only"
                                    + " the first two rows apply to it.",
                            new Variable(
                                    "RAFT_JAVA_OPTIONS",
                                    "Options for the lab's own JVM, separated by spaces. For"
                                            + " example, `-Xmx8g` gives it more memory for a long"
                                            + " history."),
                            new Variable(
                                    "JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS",
                                    "Java reads its options from these variables too. Prefer"
                                        + " `RAFT_JAVA_OPTIONS`, because these also reach nodes and"
                                        + " clients that are written in Java."),
                            new Variable(
                                    "JAVA_HOME",
                                    "The JDK that the script tries first. If it is too old, the"
                                            + " script looks for another JDK, or downloads one."),
                            new Variable(
                                    "HOMEBREW_PREFIX",
                                    "The folder of Homebrew, in which the script also looks for a"
                                            + " JDK. Default: `/opt/homebrew`."),
                            new Variable(
                                    "RAFT_NO_BUILD",
                                    "If it is not empty, the script starts the last build of the"
                                            + " lab, even if a source file has changed since."),
                            new Variable(
                                    "RAFT_JDK_API",
                                    "A mirror of Adoptium's server, from which the script downloads"
                                            + " a missing JDK."),
                            new Variable(
                                    "RAFT_MAVEN_REPOSITORY",
                                    "A mirror of Maven Central, from which the script downloads"
                                            + " Maven if it is missing.")),
                    new Section(
                            "Folders and users",
                            "Your system usually sets these variables.",
                            new Variable(
                                    "PATH",
                                    "The folders in which the lab looks for your programs, and for"
                                            + " tools such as `python3` and `go`."),
                            new Variable("HOME", "The folder that `~` stands for on this page."),
                            new Variable(
                                    "XDG_CACHE_HOME",
                                    "The lab keeps its downloads and compiled tools in the"
                                            + " subfolder `raft-lab` of this folder. You can safely"
                                            + " delete that subfolder. Default: `~/.cache`."),
                            new Variable(
                                    "TMPDIR XDG_CONFIG_HOME XDG_DATA_HOME XDG_RUNTIME_DIR"
                                            + " XDG_STATE_HOME",
                                    "Each node of [`--run`](../sockets.md) gets a private overlay"
                                        + " of these folders, as it does of `HOME`, so its writes"
                                        + " do not change your files."),
                            new Variable(
                                    "SUDO_UID SUDO_GID",
                                    "`sudo` sets these variables. The lab uses them to run your"
                                        + " nodes as you instead of root, and to make you the owner"
                                        + " of the saved runs.")),
                    new Section(
                            "GitHub Actions",
                            "These variables concern a [nightly run](../nightly/README.md)"
                                    + " on GitHub.",
                            new Variable(
                                    "GITHUB_ACTIONS GITHUB_STEP_SUMMARY",
                                    "GitHub sets these variables. `raft nightly` then reports its"
                                        + " failures as annotations, and adds its results to the"
                                        + " job's summary."),
                            new Variable(
                                    "RAFT_LAB_URL",
                                    "A secret or variable of your repository, which the generated"
                                        + " workflow reads: the URL of a release (`.tar.gz`) or of"
                                        + " a Git repository of the lab."),
                            new Variable(
                                    "RAFT_LAB_REF",
                                    "A variable of your repository: the commit or tag to use if"
                                            + " `RAFT_LAB_URL` names a Git repository. Default:"
                                            + " `HEAD`.")),
                    new Section(
                            "Set for the nodes of `--run`",
                            "Without `--image`, these nodes also inherit your environment. [Virtual"
                                    + " time](../virtual-time.md) leaves out the variables of"
                                    + " terminals, SSH, `sudo` and CI, because they would make runs"
                                    + " differ.",
                            new Variable(
                                    "PYTHONUNBUFFERED",
                                    "`1`, unless you set it. Otherwise a killed Python node would"
                                            + " lose its last lines of output."),
                            new Variable(
                                    "PYTHONPATH",
                                    "Without `--image`, the lab puts one folder before your own. A"
                                        + " module in it lets the lab print a Python node's stack"
                                        + " traces, and start pdb."),
                            new Variable(
                                    "HOME USER LOGNAME",
                                    "Under `sudo`, the values of your own account instead of"
                                            + " root's."),
                            new Variable(
                                    "HOSTNAME",
                                    "With `--env 'HOSTNAME=raft-{index}'`, the value also becomes"
                                            + " the host name by which the other nodes find the"
                                            + " node.")),
                    new Section(
                            "Set for the nodes of `--image`",
                            "An image that you test without `--run` gets its configuration from"
                                + " these variables. [The node's"
                                + " protocol](../../raft-node/PROTOCOL.md) has examples, and [the"
                                + " lab's own node](../../raft-node/OPERATING.md) has further"
                                + " settings.",
                            new Variable("RAFT_NODE_ID", "The id of this node, such as `n1`."),
                            new Variable(
                                    "RAFT_CLUSTER_ID",
                                    "The id of the cluster. A node must not talk to the nodes of"
                                            + " another cluster."),
                            new Variable(
                                    "RAFT_MEMBERS",
                                    "The initial voters with their addresses, as in"
                                        + " `n1=10.9.8.11:7000,n2=10.9.8.12:7000`. A node that is"
                                        + " not listed waits to be added."),
                            new Variable(
                                    "RAFT_PEER_LISTEN RAFT_CLIENT_LISTEN RAFT_HTTP_LISTEN",
                                    "The addresses at which the node must listen for other nodes,"
                                            + " for clients, and for HTTP requests."),
                            new Variable(
                                    "RAFT_DATA_DIR", "The folder whose files survive a restart."),
                            new Variable(
                                    "RAFT_TLS RAFT_TLS_CERT RAFT_TLS_KEY RAFT_TLS_CA",
                                    "Only for the lab's own node with `--tls`: the connections to"
                                        + " encrypt, and the files with the node's certificate, its"
                                        + " key and the CA's certificate."),
                            new Variable(
                                    "RAFT_ELECTION_TIMEOUT_MS RAFT_LEASE_DRIFT_PERCENT",
                                    "The values of `--election-timeout` and `--lease`,"
                                            + " if you give these options to the shell's verb"
                                            + " `up`.")),
                    new Section(
                            "Set for clients",
                            "The lab extends the environment of [your"
                                    + " client](../clients.md), so that it finds the client kit"
                                    + " without an installation.",
                            new Variable(
                                    "PYTHONPATH",
                                    "Your own value, followed by the folder of the kit for"
                                            + " Python."),
                            new Variable(
                                    "CLASSPATH",
                                    "Your own value, followed by the jars of the kit for Java."),
                            new Variable(
                                    "PYTHONDONTWRITEBYTECODE",
                                    "`1`, so that Python leaves no cache files in your project."),
                            new Variable(
                                    "LANG",
                                    "`C.UTF-8`, for a client that runs in [the"
                                            + " sandbox](../sandbox.md).")));

    private EnvironmentPage() {}

    static Set<String> declared() {
        return SECTIONS.stream()
                .flatMap(section -> section.variables().stream())
                .flatMap(variable -> variable.each().stream())
                .collect(Collectors.toSet());
    }

    static String text() {
        StringBuilder page = new StringBuilder(INTRODUCTION);
        for (Section section : SECTIONS) {
            page.append("\n## ").append(section.heading()).append("\n\n");
            page.append(section.introduction()).append('\n').append(table("variable", "meaning"));
            for (Variable variable : section.variables()) {
                page.append(row(codes(variable.each()), variable.meaning()));
            }
        }
        return page.toString();
    }
}
