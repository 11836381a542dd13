package raft.harness.real.host;

import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;

/**
 * Finds out whether a node's process accepts connections. The probe uses only TCP, so it works for
 * every system under test.
 *
 * <p>For a frozen process, the kernel still completes connections and puts them into a queue. So a
 * connection counts only if the process takes connections out of this queue.
 *
 * <p>The probe opens a second shell in each host, because the host's main shell may be busy with a
 * fault. The second shell ends with its host.
 */
final class AcceptProbe {
    private static final long COMMAND_MILLIS = 5_000;

    /** How long a process may take to accept a connection. */
    private static final int WAIT_MICROS = 600_000;

    private final ExecutorService workers;
    private final Map<String, NodeHost> hosts = new TreeMap<>();
    private final Map<String, Shell> shells = new ConcurrentHashMap<>();

    AcceptProbe(Hosts all) {
        this.workers = all.workers();
        all.all().forEach(host -> hosts.put(host.node(), host));
    }

    /** Returns whether the node's process accepts a connection to its client port now. */
    public CompletableFuture<Boolean> accepts(String node) {
        return CompletableFuture.supplyAsync(() -> acceptsNow(node), workers);
    }

    private boolean acceptsNow(String node) {
        NodeHost host = hosts.get(node);
        if (host == null) {
            throw new IllegalArgumentException("no such node: " + node);
        }
        Shell shell;
        try {
            shell = shellOf(host);
        } catch (IOException e) {
            return false;
        }
        try {
            return shell.run(command(host), COMMAND_MILLIS).ok();
        } catch (IOException e) {
            // A shell that has timed out cannot be used again.
            shells.remove(node, shell);
            shell.close();
            return false;
        }
    }

    /**
     * Returns a command that connects and hangs up, because an idle connection blocks a server with
     * one thread. The connection stays in the queue until it is accepted. The command then waits at
     * most {@link #WAIT_MICROS} for the accept queue to become empty or shorter. In /proc/net/tcp,
     * the kernel lists listening sockets (state 0A) first, and shows the length of their queues in
     * the column rx_queue. The command starts no other program, so it is fast on a busy machine: to
     * sleep, it reads from a UDP socket that gets nothing.
     */
    private static String command(NodeHost host) {
        return """
        accepted=
        before=0
        end=$((${EPOCHREALTIME/./} + WAIT_MICROS))
        true 3<>/dev/tcp/ADDRESS && {
          while [ -z "$accepted" ] && ((${EPOCHREALTIME/./} < end)); do
            waiting=0
            for table in /proc/net/tcp /proc/net/tcp6; do
              {
                read -r _
                while read -r _ own _ state queues _; do
                  [ "$state" = 0A ] || break
                  [[ $own != *:PORT ]] || waiting=$((waiting + 16#${queues#*:}))
                done
              } < $table
            done
            ((waiting > 0 && waiting >= before)) || accepted=1
            before=$waiting
            [ "$accepted" ] || read -r -t 0.025 -n 1 -u 3 _
          done
        } 3<>/dev/udp/127.0.0.1/9
        [ "$accepted" ]
        """
                .replace("WAIT_MICROS", Integer.toString(WAIT_MICROS))
                .replace("PORT", String.format("%04X", host.port()))
                .replace("ADDRESS", host.address() + "/" + host.port());
    }

    private Shell shellOf(NodeHost host) throws IOException {
        synchronized (host) {
            Shell shell = shells.get(host.node());
            if (shell == null) {
                shell = host.openShell();
                shells.put(host.node(), shell);
            }
            return shell;
        }
    }
}
