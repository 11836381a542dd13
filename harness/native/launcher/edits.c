/* Changes what the kernel sees of one system call, and undoes the changes when the call returns. The program sees none of them. */
#include "launcher.h"

#define STACK_ALIGNMENT 16
#define EDIT_SIZE_MAX sizeof(struct timespec)

struct memory_edit {
  struct memory_edit *next;
  uint64_t address;
  size_t size;
  char original[EDIT_SIZE_MAX];
  char written[EDIT_SIZE_MAX];
};

static void give_up_unless_killed(struct thread *thread) {
  if (machine_load(thread->id, &thread->registers)) {
    clocks_give_up("the ptrace shim cannot write to the memory of one of its processes");
  }
}

/* Copies bytes to the unused part of the thread's stack, where they last until the call returns. Returns their address, or 0. */
uint64_t edits_push(struct thread *thread, const void *bytes, size_t size) {
  uint64_t top = machine_free_stack(&thread->registers);
  uint64_t address = (top - thread->edits.stack_used - size) / STACK_ALIGNMENT * STACK_ALIGNMENT;
  if (!memory_write(thread->process->memory, address, bytes, size)) {
    give_up_unless_killed(thread);
    return 0;
  }
  thread->edits.stack_used = top - address;
  thread->on_return = edits_undo;
  return address;
}

/* A call can have one changed argument. */
void edits_set_argument(struct thread *thread, int argument, uint64_t value) {
  thread->edits.has_argument = true;
  thread->edits.argument = argument;
  thread->edits.argument_value = machine_argument(&thread->registers, argument);
  thread->on_return = edits_undo;
  machine_set_argument(&thread->registers, argument, value);
  machine_store(thread->id, &thread->registers);
}

/* Points an argument at a copy of the bytes. */
void edits_point_argument(struct thread *thread, int argument, const void *bytes, size_t size) {
  uint64_t address = edits_push(thread, bytes, size);
  if (address) {
    edits_set_argument(thread, argument, address);
  }
}

/* Overwrites at most EDIT_SIZE_MAX bytes of the program's own data. Other threads can see that, so a copy is better if possible. */
void edits_overwrite(struct thread *thread, uint64_t address, const void *bytes, size_t size) {
  struct memory_edit *edit = allocate(sizeof *edit);
  if (!memory_read(thread->process->memory, address, edit->original, size) ||
      !memory_write(thread->process->memory, address, bytes, size)) {
    free(edit);
    give_up_unless_killed(thread);
    return;
  }
  memcpy(edit->written, bytes, size);
  edit->address = address;
  edit->size = size;
  edit->next = thread->edits.memory;
  thread->edits.memory = edit;
  thread->on_return = edits_undo;
}

bool edits_cover(const struct thread *thread, uint64_t address) {
  for (const struct memory_edit *edit = thread->edits.memory; edit; edit = edit->next) {
    if (edit->address == address) {
      return true;
    }
  }
  return false;
}

/* Another thread may have used the memory for something else since the edit. */
static void undo_if_untouched(const struct process *process, const struct memory_edit *edit) {
  char present[EDIT_SIZE_MAX];
  if (memory_read(process->memory, edit->address, present, edit->size) && memcmp(present, edit->written, edit->size) == 0) {
    memory_write(process->memory, edit->address, edit->original, edit->size);
  }
}

void edits_undo(struct thread *thread) {
  if (thread->edits.has_argument) {
    /* On arm64, the result has taken the place of the first argument. */
    long result = machine_result(&thread->registers);
    machine_set_argument(&thread->registers, thread->edits.argument, thread->edits.argument_value);
    machine_set_result(&thread->registers, result);
    machine_store(thread->id, &thread->registers);
  }
  for (const struct memory_edit *edit = thread->edits.memory; edit; edit = edit->next) {
    undo_if_untouched(thread->process, edit);
  }
  edits_forget(thread);
}

void edits_forget(struct thread *thread) {
  while (thread->edits.memory) {
    struct memory_edit *edit = thread->edits.memory;
    thread->edits.memory = edit->next;
    free(edit);
  }
  thread->edits = (struct edits){0};
}
