/* The calls that read or write. The kind of descriptor decides who handles each. */
#include "threads.h"

#include <sys/socket.h>
#include <sys/sysmacros.h>

#define CHUNK_SIZE 65536
#define DEVICE_RANDOM makedev(1, 8)
#define DEVICE_URANDOM makedev(1, 9)

static struct iovec parts[IOV_MAX];

static bool load_parts(struct thread *thread, struct transfer *transfer, uint64_t address, size_t count) {
  if (count > IOV_MAX || !memory_read(thread->process->memory, address, parts, count * sizeof *parts)) {
    return false;
  }
  transfer->part_count = count;
  transfer->size = 0;
  for (size_t index = 0; index < count; index++) {
    transfer->size += parts[index].iov_len;
  }
  return true;
}

static bool load_header(struct thread *thread, struct transfer *transfer, int flags) {
  struct msghdr header;
  uint64_t address = argument(thread, 1);
  if (!LOAD(thread, address, header)) {
    return false;
  }
  transfer->flags = flags;
  transfer->name = (uintptr_t)header.msg_name;
  transfer->name_size = header.msg_namelen;
  transfer->name_size_at = address + offsetof(struct msghdr, msg_namelen);
  transfer->header = address;
  return load_parts(thread, transfer, (uintptr_t)header.msg_iov, header.msg_iovlen);
}

/* Returns false if the arguments are invalid. */
static bool describe(struct thread *thread, struct transfer *transfer) {
  parts[0] = (struct iovec){(void *)argument(thread, 1), argument(thread, 2)};
  *transfer = (struct transfer){.parts = parts, .part_count = 1, .size = parts[0].iov_len};
  switch (call_of(thread)) {
  case SYS_readv:
  case SYS_writev:
  case SYS_pwritev:
    return load_parts(thread, transfer, argument(thread, 1), argument(thread, 2));
  case SYS_recvfrom:
  case SYS_sendto:
    transfer->flags = argument(thread, 3);
    transfer->name = argument(thread, 4);
    transfer->name_size_at = argument(thread, 5);
    transfer->name_size = argument(thread, 5);
    return true;
  case SYS_recvmsg:
  case SYS_sendmsg:
    return load_header(thread, transfer, argument(thread, 2));
  case SYS_recvmmsg:
  case SYS_sendmmsg:
    return (unsigned)argument(thread, 2) > 0 && load_header(thread, transfer, argument(thread, 3));
  default:
    return true;
  }
}

static bool copy(const struct thread *thread, const struct transfer *transfer, size_t offset, char *bytes, size_t size, bool stores) {
  for (const struct iovec *part = transfer->parts; size > 0; part++) {
    size_t skipped = MIN(offset, part->iov_len);
    size_t count = MIN(size, part->iov_len - skipped);
    uint64_t address = (uintptr_t)part->iov_base + skipped;
    if (count && !(stores ? memory_write(thread->process->memory, address, bytes, count)
                          : memory_read(thread->process->memory, address, bytes, count))) {
      return false;
    }
    offset -= skipped;
    bytes += count;
    size -= count;
  }
  return true;
}

bool transfers_load(const struct thread *thread, const struct transfer *transfer, size_t offset, void *bytes, size_t size) {
  return copy(thread, transfer, offset, bytes, size, false);
}

bool transfers_store(const struct thread *thread, const struct transfer *transfer, size_t offset, void *bytes, size_t size) {
  return copy(thread, transfer, offset, bytes, size, true);
}

/* A call for several messages handles only the first, which Linux may do too. */
static long count_messages(struct thread *thread, long result) {
  if (result < 0 || (call_of(thread) != SYS_recvmmsg && call_of(thread) != SYS_sendmmsg)) {
    return result;
  }
  unsigned size = result;
  STORE(thread, argument(thread, 1) + offsetof(struct mmsghdr, msg_len), size);
  return 1;
}

/* Waits for a pipe, a Unix socket or another descriptor of the kernel. */
long transfers_await_kernel(struct thread *thread, short events, int flags) {
  int mode = fcntl(thread->wait.descriptor, F_GETFL);
  if ((flags & MSG_DONTWAIT) || (mode & O_NONBLOCK) || (mode & O_ACCMODE) == (events == POLLIN ? O_WRONLY : O_RDONLY)) {
    return PASS;
  }
  waits_watch(thread, thread->wait.descriptor, events);
  if (waits_is_ready(thread)) {
    return PASS;
  }
  struct timeval limit = {0};
  if (S_ISSOCK(thread->wait.status.st_mode)) {
    getsockopt(thread->wait.descriptor, SOL_SOCKET, events == POLLIN ? SO_RCVTIMEO : SO_SNDTIMEO, &limit, &(socklen_t){sizeof limit});
  }
  waits_limit(thread, timerisset(&limit) ? from_timeval(limit) : NEVER);
  return waits_for_descriptor(thread, events, flags);
}

/* Work on files does not make a thread busy. So a line in a log, or a longer file in /proc, changes no turn. */
static bool is_file(struct thread *thread) {
  bool is_regular = S_ISREG(thread->wait.status.st_mode);
  thread->call_count -= is_regular;
  return is_regular;
}

long transfers_read(struct thread *thread) {
  const struct stat *status = &thread->wait.status;
  struct transfer transfer;
  if (!waits_take_descriptor(thread, 0) || !describe(thread, &transfer)) {
    return PASS;
  }
  if (is_file(thread)) {
    return entropy_read_file(thread, &transfer);
  }
  struct token *token = tokens_find(thread);
  if (token) {
    return count_messages(thread, token->kind->read(thread, token, &transfer));
  }
  if (S_ISCHR(status->st_mode) && (status->st_rdev == DEVICE_RANDOM || status->st_rdev == DEVICE_URANDOM)) {
    for (size_t index = 0; index < transfer.part_count; index++) {
      entropy_fill(thread, (uintptr_t)parts[index].iov_base, parts[index].iov_len);
    }
    return transfer.size;
  }
  return transfer.size == 0 && !S_ISSOCK(status->st_mode) ? PASS : transfers_await_kernel(thread, POLLIN, transfer.flags);
}

/* The kernel would block in the middle of a long write. So the scheduler writes the pieces that fit. */
static long write_in_pieces(struct thread *thread, const struct transfer *transfer) {
  static char chunk[CHUNK_SIZE];
  struct wait *wait = &thread->wait;
  int mode = fcntl(wait->descriptor, F_GETFL);
  fcntl(wait->descriptor, F_SETFL, mode | O_NONBLOCK);
  ssize_t count = 0;
  while (count >= 0 && (size_t)wait->progress < transfer->size) {
    size_t size = MIN(sizeof chunk, transfer->size - wait->progress);
    count = transfers_load(thread, transfer, wait->progress, chunk, size) ? write(wait->descriptor, chunk, size) : -1;
    wait->progress += MAX(count, 0);
  }
  bool is_full = count < 0 && errno == EAGAIN;
  fcntl(wait->descriptor, F_SETFL, mode);
  long result = is_full ? transfers_await_kernel(thread, POLLOUT, 0) : PASS;
  return result == BLOCKED || !wait->progress ? result : wait->progress;
}

static bool is_byte_stream(const struct wait *wait) {
  int type = 0;
  if (S_ISSOCK(wait->status.st_mode)) {
    getsockopt(wait->descriptor, SOL_SOCKET, SO_TYPE, &type, &(socklen_t){sizeof type});
  }
  return S_ISFIFO(wait->status.st_mode) || type == SOCK_STREAM;
}

long transfers_write(struct thread *thread, file_writer *write_file) {
  struct transfer transfer;
  if (!waits_take_descriptor(thread, 0) || !describe(thread, &transfer)) {
    return PASS;
  }
  bool has_offset = call_of(thread) == SYS_pwrite64 || call_of(thread) == SYS_pwritev;
  if (is_file(thread)) {
    off_t offset = has_offset ? (off_t)argument(thread, 3) : -1;
    return programs_is_log(thread) ? programs_log(thread, &transfer) : write_file(thread, offset, transfer.size);
  }
  if (has_offset) {
    return PASS;
  }
  struct token *token = tokens_find(thread);
  if (token) {
    return token->kind->write ? count_messages(thread, token->kind->write(thread, token, &transfer)) : -EINVAL;
  }
  /* A message header may pass descriptors, which only the kernel can do. */
  if (!transfer.header && transfer.size > 0 && is_byte_stream(&thread->wait) && waits_may_block(thread, transfer.flags)) {
    return write_in_pieces(thread, &transfer);
  }
  return transfers_await_kernel(thread, POLLOUT, transfer.flags);
}
