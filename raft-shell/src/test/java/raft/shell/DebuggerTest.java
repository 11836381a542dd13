package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import raft.testing.NeedsPrograms;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Goes from a finding to the wrong variable, with {@code replay --debug}. */
@Tag("containers") // Like containers, namespaces need the built lab.
@NeedsPrograms({"python3", "gcc"})
final class DebuggerTest extends ThreadsProject {
    private static final String TEST = "test --virtual-time --seed 1 ";

    /** One node with one register for each key, which loses its 60th write. */
    private static final String FORGETFUL_STORE =
            """
            #include <netinet/in.h>
            #include <poll.h>
            #include <stdio.h>
            #include <string.h>
            #include <unistd.h>
            static char keys[999][32], values[999][32];
            static int write_count;
            static void handle(int client, const char *line) {
              char kind[32], key[32], value[32];
              int count = sscanf(line, "%31s %31s %31s", kind, key, value), slot = 0;
              while (keys[slot][0] && strcmp(keys[slot], key)) slot++;
              strcpy(keys[slot], key);
              if (count == 3 && ++write_count < 60) strcpy(values[slot], value);
              dprintf(client, "%s\\n", count == 3 ? "ok" : values[slot]);
            }
            int main(void) {
              struct sockaddr_in address = {AF_INET, htons(8000)};
              struct pollfd all[999] = {{socket(AF_INET, SOCK_STREAM, 0), POLLIN}};
              bind(all[0].fd, (void *)&address, sizeof address);
              listen(all[0].fd, 99);
              for (int count = 1; poll(all, count, -1);) {
                if (all[0].revents) all[count++] = (struct pollfd){accept(all[0].fd, 0, 0), POLLIN};
                for (int index = 1; index < count; index++) {
                  char line[99] = "";
                  if (!all[index].revents) continue;
                  if (read(all[index].fd, line, 98) > 0) handle(all[index].fd, line);
                  else all[index].fd = -1;
                }
              }
            }
            """;

    private String debug(int status, String options, String... typed) throws Exception {
        CommandRun command = start(("replay --debug " + options).strip());
        command.type(String.join("\n", typed));
        assertThat(command.awaitEnd()).as(command.said()).isEqualTo(status);
        return command.said().replaceAll("\\s+", " ");
    }

    @Test
    void pdbStopsBeforeTheHandlerOfTheWrongVote() throws Exception {
        edit("up_to_date = (", "up_to_date = True or (");
        Commands.Ended search = ended("search --virtual-time --seed 1 --fail-fast --no-shrink");
        assertThat(search.status()).as(search.said()).isEqualTo(1);
        List<String> finding =
                search.said()
                        .lines()
                        .dropWhile(line -> !line.startsWith("Finding: "))
                        .takeWhile(line -> !line.startsWith("Finding 1: "))
                        .toList();
        assertThat(finding)
                .hasSizeLessThanOrEqualTo(24 + 1)
                .anyMatch(line -> line.contains("replay --debug"))
                .filteredOn(line -> line.contains("up-to-date"))
                .hasSize(1);
        Path latest = project.resolve("histories/latest").toRealPath();

        String said =
                debug(
                        0,
                        "",
                        "break Raft.on_request_vote",
                        "continue",
                        "return",
                        "p 'mine', (last_term, self.last_index()) > (request['lastLogTerm'],"
                                + " request['lastLogIndex']), up_to_date",
                        "quit");

        assertThat(said).contains("has read this message", "RequestVote", "('mine', True, True)");
        assertThat(project.resolve("histories/latest").toRealPath()).isEqualTo(latest);
    }

    @Test
    void aBreakpointInTheProgramGetsTheTerminalAndTimeStandsStill() throws Exception {
        String head = "    def become_leader(self) -> None:\n";
        edit(head, head + "        breakpoint()\n");
        run(0, TEST + "--faults none --time-limit 2s");

        String said =
                debug(
                        0,
                        "",
                        "before = time.monotonic()",
                        "p time.monotonic() - before < 0.01",
                        "c");

        assertThat(said).contains("has reached a breakpoint", "become_leader()", "(Pdb) True");
        assertThat(debug(254, "--node n9")).contains("has no node n9; choose one of n1, n2, n3");
        assertThat(debug(0, "--node n2 --at 1s", "c", "quit"))
                .contains("n2 has loaded, read or sent");
    }

    @Test
    @NeedsPrograms("gdb")
    void gdbTakesOverANodeInC() throws Exception {
        Files.writeString(project.resolve("store.c"), FORGETFUL_STORE);
        Files.writeString(
                project.resolve("client.py"),
                """
                import raftlab
                raftlab.serve(read=lambda node, key: node.ask(f"get {key}"),
                              write=lambda node, key, value: node.ask(f"set {key} {value}"))
                """);
        Files.writeString(
                project.resolve("raft.options"),
                "--run ./store --port 8000 --client 'python3 client.py' --nodes 1 --rate 50");
        compile("-g");
        run(1, TEST + "--faults none --time-limit 10s");

        assertThat(
                        debug(
                                0,
                                "",
                                "break handle",
                                "continue",
                                "finish",
                                "print write_count >= 60",
                                "quit"))
                .contains("Breakpoint", "line=", "$1 = 1");

        compile("-s");
        assertThat(debug(255, "")).contains("store has no symbols", "compile it with -g");
    }

    private void compile(String option) throws Exception {
        Process gcc =
                new ProcessBuilder("gcc", option, "-o", "store", "store.c")
                        .directory(project.toFile())
                        .inheritIO()
                        .start();
        assertThat(gcc.waitFor()).isZero();
    }
}
