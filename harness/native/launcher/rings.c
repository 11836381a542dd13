/*
 * Converts the absolute deadlines of io_uring. They are in the entries of a ring, which the program shares with the kernel. So this file
 * notes where each ring is mapped, and looks at the new entries when io_uring_enter submits them.
 */
#include "launcher.h"

#include <linux/io_uring.h>

/* Older kernel headers lack these values. */
#define SETUP_LARGE_ENTRIES (1U << 10)
#define SETUP_OWN_MEMORY (1U << 14)
#define SETUP_REGISTERED_ONLY (1U << 15)
#define SETUP_NO_INDEX_ARRAY (1U << 16)
#define SETUP_KNOWN_FLAGS ((1U << 19) - 1)
#define TIMEOUT_BOOTTIME (1U << 2)
#define TIMEOUT_REALTIME (1U << 3)
#define TIMEOUT_IMMEDIATE (1U << 7)
#define TIMEOUT_KNOWN_FLAGS ((1U << 8) - 1)
#define REGISTERED_RINGS_MAX 16

/* How many bytes of copied deadlines a stack must take. The stack of a goroutine has little room. */
#define STACK_USE_MAX 256

struct ring {
  struct ring *next;
  int descriptor;
  struct io_uring_params parameters;
  /* The addresses of the queue, with its head and tail, and of the entries. They are 0 until the program has mapped them. */
  uint64_t queue;
  uint64_t entries;
};

/* An element of the argument of IORING_REGISTER_RING_FDS. */
struct registration {
  uint32_t index;
  uint32_t reserved;
  uint64_t descriptor;
};

static void give_up_for_unknown_use(void) {
  clocks_give_up("it uses io_uring in a way that hides its timeouts from the ptrace shim");
}

static struct ring *find_ring(const struct process *process, int descriptor) {
  struct ring *ring = process->rings;
  while (ring && ring->descriptor != descriptor) {
    ring = ring->next;
  }
  return ring;
}

/* The tracer does not see a ring being closed. A new ring with the same descriptor replaces it. */
static void remember_ring(struct process *process, const struct ring *ring) {
  struct ring *slot = find_ring(process, ring->descriptor);
  struct ring *next = slot ? slot->next : process->rings;
  if (!slot) {
    slot = allocate(sizeof *slot);
    process->rings = slot;
  }
  *slot = *ring;
  slot->next = next;
}

/* A thread can register a ring, and then names it by an index instead of a descriptor. */
static void remember_registered_ring(struct thread *thread, uint32_t index, const struct ring *ring) {
  if (!thread->registered_rings) {
    thread->registered_rings = allocate(REGISTERED_RINGS_MAX * sizeof *ring);
  }
  if (index < REGISTERED_RINGS_MAX) {
    thread->registered_rings[index] = ring ? *ring : (struct ring){0};
  }
}

void rings_inherit(struct process *child, const struct process *parent) {
  for (const struct ring *ring = parent->rings; ring; ring = ring->next) {
    remember_ring(child, ring);
  }
}

void rings_forget(struct process *process) {
  while (process->rings) {
    struct ring *ring = process->rings;
    process->rings = ring->next;
    free(ring);
  }
}

/* Returns the field user_addr, which ends both structures of offsets. Older headers have another name for it. */
static uint64_t user_address(const void *offsets, size_t size) {
  uint64_t address;
  memcpy(&address, (const char *)offsets + size - sizeof address, sizeof address);
  return address;
}

static void finish_setup(struct thread *thread) {
  struct ring ring = {.descriptor = machine_result(&thread->registers)};
  const struct io_uring_params *parameters = &ring.parameters;
  if (ring.descriptor < 0 ||
      !memory_read(thread->process->memory, machine_argument(&thread->registers, 1), &ring.parameters, sizeof ring.parameters)) {
    return;
  }
  if (parameters->flags & IORING_SETUP_SQPOLL) {
    clocks_give_up("it lets the kernel poll an io_uring (SQPOLL), which hides its timeouts from the ptrace shim");
  } else if (parameters->flags & ~SETUP_KNOWN_FLAGS) {
    give_up_for_unknown_use();
  }
  if (parameters->flags & SETUP_OWN_MEMORY) {
    ring.queue = user_address(&parameters->cq_off, sizeof parameters->cq_off);
    ring.entries = user_address(&parameters->sq_off, sizeof parameters->sq_off);
  }
  if (parameters->flags & SETUP_REGISTERED_ONLY) {
    remember_registered_ring(thread, ring.descriptor, &ring);
  } else {
    remember_ring(thread->process, &ring);
  }
}

void rings_setup(struct thread *thread) {
  thread->on_return = finish_setup;
}

static void finish_map(struct thread *thread) {
  struct ring *ring = find_ring(thread->process, machine_argument(&thread->registers, 4));
  if (!ring || machine_result(&thread->registers) < 0) {
    return;
  }
  uint64_t *address = machine_argument(&thread->registers, 5) == IORING_OFF_SQES ? &ring->entries : &ring->queue;
  /* A later mapping may be of a file that has got the descriptor of a closed ring. */
  if (!*address) {
    *address = machine_result(&thread->registers);
  }
}

void rings_map(struct thread *thread) {
  if (find_ring(thread->process, machine_argument(&thread->registers, 4))) {
    thread->on_return = finish_map;
  }
}

static void finish_register(struct thread *thread) {
  for (long index = 0; index < machine_result(&thread->registers); index++) {
    struct registration registration;
    uint64_t address = machine_argument(&thread->registers, 2) + index * sizeof registration;
    if (memory_read(thread->process->memory, address, &registration, sizeof registration)) {
      remember_registered_ring(thread, registration.index, find_ring(thread->process, registration.descriptor));
    }
  }
}

void rings_register(struct thread *thread) {
  thread->on_return = finish_register;
}

void rings_resize(struct thread *thread) {
  (void)thread;
  give_up_for_unknown_use();
}

static int clock_of_timeout(const struct io_uring_sqe *entry) {
  /* An update keeps the clock of the timeout that it changes. */
  if (entry->opcode == IORING_OP_TIMEOUT_REMOVE) {
    return UNKNOWN_CLOCK;
  }
  if (entry->timeout_flags & TIMEOUT_REALTIME) {
    return CLOCK_REALTIME;
  }
  return (entry->timeout_flags & TIMEOUT_BOOTTIME) ? CLOCK_BOOTTIME : CLOCK_MONOTONIC;
}

/* Converts a deadline that the field of an entry holds itself, in nanoseconds. */
static void convert_immediate(struct thread *thread, uint64_t field, int64_t wrong_time, int clock) {
  if (wrong_time > 0) {
    int64_t time = clocks_to_true(clock == UNKNOWN_CLOCK ? clocks_nearest(wrong_time) : clock, wrong_time);
    edits_overwrite(thread, field, &time, sizeof time);
  }
}

/* Converts a deadline that the field of an entry points to. Several entries may point to the same one. */
static void convert_pointed(struct thread *thread, uint64_t field, uint64_t address, int clock) {
  struct timespec deadline;
  if (edits_cover(thread, address) || !deadlines_convert(thread, address, clock, &deadline)) {
    return;
  }
  if (thread->edits.stack_used >= STACK_USE_MAX) {
    edits_overwrite(thread, address, &deadline, sizeof deadline);
    return;
  }
  uint64_t copy = edits_push(thread, &deadline, sizeof deadline);
  if (copy) {
    edits_overwrite(thread, field, &copy, sizeof copy);
  }
}

static bool has_deadline(const struct io_uring_sqe *entry) {
  bool is_timeout = entry->opcode == IORING_OP_TIMEOUT || entry->opcode == IORING_OP_LINK_TIMEOUT;
  return (is_timeout || entry->opcode == IORING_OP_TIMEOUT_REMOVE) && (entry->timeout_flags & IORING_TIMEOUT_ABS);
}

static void convert_entry(struct thread *thread, uint64_t address) {
  struct io_uring_sqe entry;
  if (!memory_read(thread->process->memory, address, &entry, sizeof entry) || !has_deadline(&entry)) {
    return;
  }
  bool is_update = entry.opcode == IORING_OP_TIMEOUT_REMOVE;
  uint64_t field = address + (is_update ? offsetof(struct io_uring_sqe, addr2) : offsetof(struct io_uring_sqe, addr));
  uint64_t value = is_update ? entry.addr2 : entry.addr;
  if (entry.timeout_flags & ~TIMEOUT_KNOWN_FLAGS) {
    give_up_for_unknown_use();
  } else if (entry.timeout_flags & TIMEOUT_IMMEDIATE) {
    convert_immediate(thread, field, value, clock_of_timeout(&entry));
  } else {
    convert_pointed(thread, field, value, clock_of_timeout(&entry));
  }
}

static uint32_t read_queue(const struct thread *thread, const struct ring *ring, uint64_t offset) {
  uint32_t word = 0;
  memory_read(thread->process->memory, ring->queue + offset, &word, sizeof word);
  return word;
}

static void convert_submitted(struct thread *thread, const struct ring *ring, uint32_t count) {
  const struct io_uring_params *parameters = &ring->parameters;
  size_t entry_size = sizeof(struct io_uring_sqe) * ((parameters->flags & SETUP_LARGE_ENTRIES) ? 2 : 1);
  uint32_t head = read_queue(thread, ring, parameters->sq_off.head);
  uint32_t queued = read_queue(thread, ring, parameters->sq_off.tail) - head;
  for (uint32_t done = 0; done < count && done < queued && done < parameters->sq_entries; done++) {
    uint32_t index = (head + done) % parameters->sq_entries;
    if (!(parameters->flags & SETUP_NO_INDEX_ARRAY)) {
      index = read_queue(thread, ring, parameters->sq_off.array + index * sizeof index);
    }
    if (index < parameters->sq_entries) {
      convert_entry(thread, ring->entries + index * entry_size);
    }
  }
}

/* Converts the deadline of the call's own wait. The call does not name the ring's clock. */
static void convert_wait(struct thread *thread) {
  struct ring_wait wait;
  struct timespec deadline;
  if (!memory_read(thread->process->memory, machine_argument(&thread->registers, 4), &wait, sizeof wait)) {
    return;
  }
  if (!deadlines_convert(thread, wait.timeout_address, UNKNOWN_CLOCK, &deadline)) {
    return;
  }
  wait.timeout_address = edits_push(thread, &deadline, sizeof deadline);
  if (wait.timeout_address) {
    edits_point_argument(thread, 4, &wait, sizeof wait);
  }
}

/* Returns null if the tracer does not know where the ring is, for example after dup. */
static const struct ring *entered_ring(struct thread *thread) {
  uint32_t name = machine_argument(&thread->registers, 0);
  const struct ring *ring = NULL;
  if (!(machine_argument(&thread->registers, 3) & ENTER_REGISTERED_RING)) {
    ring = find_ring(thread->process, name);
  } else if (thread->registered_rings && name < REGISTERED_RINGS_MAX) {
    ring = &thread->registered_rings[name];
  }
  return ring && ring->queue && ring->entries ? ring : NULL;
}

/* An unknown use is also reported while the clocks are right, so that the lab does not even begin a fault. */
void rings_enter(struct thread *thread) {
  const struct ring *ring = entered_ring(thread);
  uint32_t count = machine_argument(&thread->registers, 1);
  uint32_t flags = machine_argument(&thread->registers, 3);
  bool is_absolute = flags & ENTER_ABSOLUTE_TIMER;
  bool is_wait_hidden = is_absolute && (flags & ENTER_REGISTERED_ARGUMENT);
  if (thread->process->stub_data && (is_wait_hidden || (count && !ring))) {
    give_up_for_unknown_use();
  }
  if (!deadlines_apply_to(thread)) {
    return;
  }
  /* The kernel reads the entries of a polled ring at any time, so they must not be changed. */
  if (ring && !(ring->parameters.flags & (IORING_SETUP_SQPOLL | ~SETUP_KNOWN_FLAGS))) {
    convert_submitted(thread, ring, count);
  }
  if (is_absolute && !is_wait_hidden && (flags & ENTER_EXTENDED_ARGUMENT)) {
    convert_wait(thread);
  }
}
