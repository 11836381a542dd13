package raft.harness.support.os;

import java.util.List;
import java.util.Map;

/**
 * The system on which the lab runs. Containers always run Linux, whatever this system is.
 *
 * <p>A <i>mark</i> is a decimal number below 2^63. It is given to a program when it starts, and all
 * descendants of the program inherit it.
 */
public interface OperatingSystem {
    /** Returns the system of this machine. */
    static OperatingSystem current() {
        return named(System.getProperty("os.name", ""));
    }

    /** Returns the system for a value of the Java property {@code os.name}. */
    static OperatingSystem named(String name) {
        return name.startsWith("Mac") ? new MacOs("/bin/ps") : new Linux();
    }

    /** Whether this system's programs are Linux programs, which a container could run. */
    boolean isLinux();

    /** Returns the number of a signal. */
    int number(Signal signal);

    /** Returns the letter that ps shows for the state of a process, or "" if it is gone. */
    String state(long pid);

    /**
     * Returns a number that tells a process from a later one with the same ID, or 0 if the process
     * is gone.
     */
    long startTime(long pid);

    /** Returns how often a process has touched a new page of memory, or 0 if that is unknown. */
    default long pageFaults(long pid) {
        return 0;
    }

    /** Returns a command that runs a program in a session and process group of its own. */
    List<String> inOwnSession(List<String> program);

    /** Returns a command that runs a program with a mark. The process ID stays the same. */
    List<String> marked(List<String> program, String mark);

    /** Returns the marks that begin with {@code prefix}, by process ID. */
    Map<Long, String> marks(String prefix);

    /** Returns a shell command that prints the IDs of the processes whose mark begins with $1. */
    String markedProcessesCommand();

    /** Returns the program that opens a file or an address in the user's browser. */
    String opener();
}
