package raft.harness.virtual.scheduled;

import raft.harness.cluster.Breakpoint;
import raft.harness.virtual.scheduled.SchedulerPipes.Event;
import raft.harness.virtual.scheduled.SchedulerPipes.Request;

import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.function.IntFunction;

/**
 * The scheduler's protocol for a {@link Debugger}; see harness/native/scheduler/debugging.c.
 *
 * @param names of each host
 */
@SuppressWarnings("EnumOrdinal") // The enums repeat those of the protocol.
record DebuggerLink(Debugger debugger, SchedulerPipes pipes, IntFunction<String> names) {
    static final int ANY_NODE = -1;
    static final int ANY_HOST = -2;

    private enum Reply {
        BREAK,
        SIGNAL,
        HAND_OVER
    }

    /** Returns a breakpoint as the scheduler reads it. */
    static String text(Set<Breakpoint.Call> calls, int peer, long number, int depth) {
        int bits = calls.stream().mapToInt(call -> 1 << call.ordinal()).sum();
        return bits + " " + peer + " " + number + " " + depth;
    }

    void hear(Event event) {
        String node = names.apply(event.subject());
        if (event.kind() == SchedulerPipes.Kind.PROMPT) {
            pipes.send(Request.REPLY, 0, 0, debugger.read(node, (int) event.number()));
        } else if (event.kind() == SchedulerPipes.Kind.STOP) {
            String[] words = new String(event.bytes(), StandardCharsets.UTF_8).split(" ", -1);
            debugger.stopped(
                    new StoppedThread(
                            pipes,
                            node,
                            event.number(),
                            event.nanos(),
                            Long.parseLong(words[0]),
                            words[1].equals("1")));
        } else if (event.bytes().length == 0) {
            debugger.leave();
        } else {
            debugger.print(node, event.bytes());
        }
    }

    private record StoppedThread(
            SchedulerPipes pipes,
            String node,
            long pid,
            long nanos,
            long thread,
            boolean isDatagram)
            implements Debugger.Stop {
        private void reply(Reply reply, String text) {
            pipes.send(Request.REPLY, 0, reply.ordinal(), text.getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public void runToOutput() {
            Set<Breakpoint.Call> output = Set.of(Breakpoint.Call.SEND, Breakpoint.Call.CHANGE);
            reply(Reply.BREAK, text(output, ANY_NODE, 0, 0));
        }

        @Override
        public void runToInput() {
            reply(Reply.BREAK, text(Set.of(Breakpoint.Call.READ), ANY_HOST, 0, 0));
        }

        @Override
        public void signal(int number) {
            reply(Reply.SIGNAL, Integer.toString(number));
        }

        @Override
        public int handOver(int agentPort) {
            reply(Reply.HAND_OVER, Integer.toString(agentPort));
            return (int) pipes.read().number();
        }

        @Override
        public void release() {
            reply(Reply.HAND_OVER, "");
        }
    }
}
