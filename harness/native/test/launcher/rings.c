/* Tries the absolute deadlines of io_uring, on several kinds of ring. */
#include "probe.h"

#include <linux/io_uring.h>
#include <sys/mman.h>

/* Older kernel headers lack these values. */
#define SETUP_LARGE_ENTRIES (1U << 10)
#define SETUP_NO_INDEX_ARRAY (1U << 16)
#define TIMEOUT_UPDATE (1U << 1)
#define TIMEOUT_REALTIME (1U << 3)
#define TIMEOUT_IMMEDIATE (1U << 7)
#define ENTER_EXTENDED_ARGUMENT (1U << 3)
#define ENTER_REGISTERED_RING (1U << 4)
#define ENTER_ABSOLUTE_TIMER (1U << 5)
#define REGISTER_RING_DESCRIPTORS 20

#define ENTRY_COUNT 64
#define QUEUE_SIZE 4096
#define MANY 40

static struct {
  /* The descriptor, or the index of a registered ring. */
  int name;
  unsigned enter_flags;
  struct io_uring_params parameters;
  char *queue;
  char *entries;
  size_t entry_size;
} ring;

static uint32_t *queue_word(uint32_t offset) {
  return (void *)(ring.queue + offset);
}

static bool open_ring(unsigned flags) {
  ring.parameters = (struct io_uring_params){.flags = flags};
  ring.enter_flags = 0;
  ring.name = syscall(SYS_io_uring_setup, ENTRY_COUNT, &ring.parameters);
  if (ring.name < 0) {
    return false;
  }
  ring.entry_size = sizeof(struct io_uring_sqe) * ((flags & SETUP_LARGE_ENTRIES) ? 2 : 1);
  ring.queue = mmap(NULL, QUEUE_SIZE, PROT_READ | PROT_WRITE, MAP_SHARED, ring.name, IORING_OFF_SQ_RING);
  ring.entries = mmap(NULL, ENTRY_COUNT * ring.entry_size, PROT_READ | PROT_WRITE, MAP_SHARED, ring.name, IORING_OFF_SQES);
  return true;
}

static bool register_ring(void) {
  struct io_uring_files_update registration = {.offset = UINT32_MAX, .fds = ring.name};
  if (syscall(SYS_io_uring_register, ring.name, REGISTER_RING_DESCRIPTORS, &registration, 1) != 1) {
    return false;
  }
  close(ring.name);
  ring.name = registration.offset;
  ring.enter_flags = ENTER_REGISTERED_RING;
  return true;
}

static struct io_uring_sqe *add(struct io_uring_sqe entry) {
  uint32_t index = (*queue_word(ring.parameters.sq_off.tail))++ % ENTRY_COUNT;
  if (!(ring.parameters.flags & SETUP_NO_INDEX_ARRAY)) {
    /* The reverse order shows whether the launcher follows the array. */
    queue_word(ring.parameters.sq_off.array)[index] = ENTRY_COUNT - 1 - index;
    index = ENTRY_COUNT - 1 - index;
  }
  return memcpy(ring.entries + index * ring.entry_size, &entry, sizeof entry);
}

/* Submits the entries and waits for all of them. Returns 0 if one of them has timed out. */
static int submit(int count) {
  if (syscall(SYS_io_uring_enter, ring.name, count, count, IORING_ENTER_GETEVENTS | ring.enter_flags, NULL, 0L) < 0) {
    return errno;
  }
  const struct io_uring_cqe *completions = (void *)(ring.queue + ring.parameters.cq_off.cqes);
  int error = EINVAL;
  for (uint32_t *head = queue_word(ring.parameters.cq_off.head); *head != *queue_word(ring.parameters.cq_off.tail); ++*head) {
    if (completions[*head % ring.parameters.cq_entries].res == -ETIME) {
      error = 0;
    }
  }
  return error;
}

static struct io_uring_sqe timeout_entry(int opcode, int clock, const struct timespec *deadline) {
  struct io_uring_sqe entry = {.opcode = opcode, .addr = (uintptr_t)deadline, .len = 1};
  entry.timeout_flags = IORING_TIMEOUT_ABS | (clock == CLOCK_REALTIME ? TIMEOUT_REALTIME : 0);
  return entry;
}

static int wait_timeout(int clock, const struct timespec *deadline) {
  const struct io_uring_sqe *entry = add(timeout_entry(IORING_OP_TIMEOUT, clock, deadline));
  int error = submit(1);
  return entry->addr == (uintptr_t)deadline ? error : EFAULT;
}

static int wait_immediate(int clock, const struct timespec *deadline) {
  struct io_uring_sqe *entry = add(timeout_entry(IORING_OP_TIMEOUT, clock, deadline));
  entry->timeout_flags |= TIMEOUT_IMMEDIATE;
  entry->addr = deadline->tv_sec * SECOND + deadline->tv_nsec;
  return submit(1);
}

static int wait_many(int clock, const struct timespec *deadline) {
  for (int index = 0; index < MANY; index++) {
    add(timeout_entry(IORING_OP_TIMEOUT, clock, deadline));
  }
  return submit(MANY);
}

static int wait_linked(int clock, const struct timespec *deadline) {
  int silent[2];
  if (pipe(silent)) {
    return errno;
  }
  add((struct io_uring_sqe){.opcode = IORING_OP_POLL_ADD, .flags = IOSQE_IO_LINK, .fd = silent[0], .poll_events = 1});
  add(timeout_entry(IORING_OP_LINK_TIMEOUT, clock, deadline));
  int error = submit(2);
  close(silent[0]);
  close(silent[1]);
  return error;
}

static int wait_updated(int clock, const struct timespec *deadline) {
  struct timespec far = to_timespec(now(clock) + 2 * LATE);
  add(timeout_entry(IORING_OP_TIMEOUT, clock, &far))->user_data = 1;
  struct io_uring_sqe *update = add((struct io_uring_sqe){.opcode = IORING_OP_TIMEOUT_REMOVE, .addr = 1, .addr2 = (uintptr_t)deadline});
  update->timeout_flags = TIMEOUT_UPDATE | IORING_TIMEOUT_ABS;
  return submit(2);
}

static int wait_in_enter(int clock, const struct timespec *deadline) {
  (void)clock;
  uint64_t argument[] = {0, 0, (uintptr_t)deadline};
  unsigned flags = IORING_ENTER_GETEVENTS | ENTER_EXTENDED_ARGUMENT | ENTER_ABSOLUTE_TIMER | ring.enter_flags;
  return timeout_if(ETIME, syscall(SYS_io_uring_enter, ring.name, 0, 1, flags, argument, sizeof argument));
}

void probe_rings(void) {
  if (!open_ring(0)) {
    puts("no io_uring");
    return;
  }
  for (int clock = CLOCK_REALTIME; clock <= CLOCK_MONOTONIC; clock++) {
    report_deadline("timeout", clock, wait_timeout);
    report_deadline("immediate timeout", clock, wait_immediate);
    report_deadline("many timeouts", clock, wait_many);
    report_deadline("linked timeout", clock, wait_linked);
    report_deadline("updated timeout", clock, wait_updated);
  }
  report_deadline("io_uring_enter", CLOCK_MONOTONIC, wait_in_enter);
  if (register_ring()) {
    report_deadline("registered ring", CLOCK_MONOTONIC, wait_timeout);
  }
  if (open_ring(SETUP_LARGE_ENTRIES | SETUP_NO_INDEX_ARRAY)) {
    report_deadline("large entries without an array", CLOCK_MONOTONIC, wait_many);
  }
}

void probe_polled_ring(void) {
  if (!open_ring(IORING_SETUP_SQPOLL)) {
    puts("no io_uring");
  }
}
