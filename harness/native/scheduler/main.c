/*
 * scheduler SEED [PROGRAM ARGUMENT...]
 *
 * Runs unchanged programs in virtual time. One thread runs at a time, until it would block. When all threads wait, the time jumps.
 * The seed decides the order of the threads, the latencies, and all random bytes. So it repeats the run.
 * The variable SCHEDULER_START has the date of the start, in seconds since 1970.
 *
 * The lab starts the programs, and controls them through standard input (lab/lab.c). With PROGRAM, the scheduler runs only that, and
 * returns its exit status. It must be root, which a user namespace grants. If it cannot go on, it prints one sentence, and all programs end.
 *
 * Each folder is a layer, and uses only the layers below it. SchedulerLayersTest reads this map. Start reading at the top.
 *
 *   ./              rounds.c chooses the threads, turns.c runs one, and calls.c lists the system calls at which it stops;
 *                   debugging.c stops a replay for a debugger, and handover.c gives it a process
 *   lab/            the protocol with the lab: lab.c, frames.c for packets, and terminal.c for a debugger in a program
 *   procfs/         the fixed files of /proc and /sys: reads.c, machine.c, processes.c
 *   disk/           the calls on files: opens.c, fifos.c, writes.c, syncs.c, folders.c, stats.c, locks.c; disks.c has their faults,
 *                   and paths.c and changes.c find out which file a call means
 *   network/        the calls on sockets: sockets.c, streams.c, datagrams.c, names.c, options.c, settings.c, controls.c, tables.c
 *   threads/        processes     programs.c, threads.c, exec.c, namespaces.c, and interrupts.c for signals
 *                   waiting       waits.c, futexes.c, polls.c, tokens.c, and transfers.c for reads and writes
 *                   time, chance  clocks.c, calibrations.c, timers.c, posix_timers.c, countdowns.c, entropy.c, processors.c
 *                   faults        holds.c, breakpoints.c
 *                   tools         injection.c, watchdog.c, stub.c, and x86_64.c or arm64.c for the processor
 *   disk/rules/     pagecache.c, mappings.c and entries.c keep what is unsynced in files.c; writeback.c makes it durable, and power.c
 *                   loses it; times.c has the times of files
 *   network/rules/  tcp.c, timeouts.c, windows.c and udp.c, which share socket.c; ports.c, addresses.c for routes,
 *                   and links.c for packets on their way
 *   base/           hosts.c, time.c, random.c, notices.c, failure.c
 *   ../tracing/     registers, memory and the seccomp filter of a traced process
 */
#include "scheduler.h"

static int run_alone(char **words) {
  struct host *host = add_host("the program");
  disks_add(host);
  programs_start(0, host, &(struct command){.folder = ".", .environment = environ, .words = words});
  rounds_run(NEVER);
  if (!TAILQ_EMPTY(&all_programs)) {
    fail("all threads of the program wait for ever");
  }
  return last_exit_status;
}

static void serve_lab(void) {
  lab_connect();
  for (int64_t until; lab_serve(&until);) {
    rounds_run(until);
    lab_tell_idle();
  }
}

int main(int count, char **words) {
  if (count < 2) {
    fail("usage: scheduler SEED [PROGRAM ARGUMENT...]");
  }
  time_begin();
  notices_begin(lab_tell_notice);
  random_begin(strtoull(words[1], NULL, 10));
  programs_begin(&lab_program_observer);
  sockets_begin(&lab_network_observer);
  disks_begin(&lab_disk_observer);
  calls_build_filter();
  raise_descriptor_limit();
  namespaces_create();
  processors_claim();
  machine_trap_counter();
  signal(SIGPIPE, SIG_IGN);
  sigaction(SIGCHLD, &(struct sigaction){.sa_handler = SIG_DFL, .sa_flags = SA_NOCLDSTOP}, NULL);
  watchdog_start(count == 2);
  if (count > 2) {
    return run_alone(words + 2);
  }
  serve_lab();
  return 0;
}
