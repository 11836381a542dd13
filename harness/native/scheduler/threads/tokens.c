/*
 * The kernel's sockets and timers use the true time, so the scheduler has its own. A program holds a token for each: one end of a pair of
 * Unix sockets. The pair carries no real data. The scheduler only makes it readable or writable, as the real thing would be.
 * So poll, epoll, dup, fork and close work unchanged.
 *
 *   readable      the scheduler has written a byte
 *   not writable  ballast fills the buffer of the program's end
 *   at its end    the scheduler has shut its end down for writing
 *   hung up       it has done so for both directions. One byte stays unread, so that the program's close shows as an error
 *   broken        the scheduler has closed its end. One byte always waits there unread, so the kernel shows an error
 */
#include "threads.h"

#include <sys/epoll.h>
#include <sys/socket.h>

#define BUCKET_COUNT 4096
/* The kernel doubles the buffer, and calls a socket writable while at most a quarter is used. */
#define BUFFER_SIZE 8192
#define BALLAST_SIZE 4096
#define QUIETLY (MSG_DONTWAIT | MSG_NOSIGNAL)
/* Nothing shows when a broken token is closed, so the oldest are forgotten. They then act as Unix sockets without a peer. */
#define BROKEN_MAX 4096

static LIST_HEAD(token_bucket, token) buckets[BUCKET_COUNT];
static TAILQ_HEAD(token_list, token) broken = TAILQ_HEAD_INITIALIZER(broken);
static size_t broken_count;
static uint32_t token_count;
static size_t corrected_count;
static char ballast[BALLAST_SIZE + 1];
/* An epoll set of the scheduler's ends, with room for an event of each. */
static int ends;
static struct epoll_event *closed;
static size_t end_count;
static size_t closed_room;

void tokens_init(struct token *token, const struct token_kind *kind, struct host *host) {
  *token = (struct token){.kind = kind, .host = host, .number = ++token_count};
}

static void watch_end(struct token *token) {
  ends = ends ? ends : epoll_create1(EPOLL_CLOEXEC);
  if (epoll_ctl(ends, EPOLL_CTL_ADD, token->end, &(struct epoll_event){.events = EPOLLHUP, .data.ptr = token})) {
    fail("the scheduler cannot watch more sockets (%s)", strerror(errno));
  }
  if (++end_count > closed_room) {
    closed_room = 2 * end_count;
    closed = reallocate(closed, closed_room * sizeof *closed);
  }
}

/* Returns the program's new descriptor. After an error, the token is closed. */
long tokens_open(struct thread *thread, struct token *token, int flags) {
  const struct shared_page *page = thread->process->page;
  int type = SOCK_STREAM | (flags & (SOCK_NONBLOCK | SOCK_CLOEXEC));
  long error = INJECT(thread, SYS_socketpair, AF_UNIX, type, 0, page->address + offsetof(struct shared_page, descriptors));
  if (error) {
    token->kind->close(token);
    return error;
  }
  token->end = waits_borrow(thread, page->descriptors[1]);
  INJECT(thread, SYS_close, page->descriptors[1]);
  int copy = waits_borrow(thread, page->descriptors[0]);
  struct stat status = {0};
  fstat(copy, &status);
  setsockopt(copy, SOL_SOCKET, SO_SNDBUF, &(int){BUFFER_SIZE}, sizeof(int));
  send(copy, ballast, 1, QUIETLY);
  close(copy);
  token->inode = status.st_ino;
  LIST_INSERT_HEAD(&buckets[token->inode % BUCKET_COUNT], token, bucket);
  watch_end(token);
  return page->descriptors[0];
}

static void forget_broken(struct token *token) {
  LIST_REMOVE(token, bucket);
  TAILQ_REMOVE(&broken, token, link);
  broken_count--;
}

/* Puts a new pair behind the call's descriptor, whose token is broken. */
void tokens_renew(struct thread *thread, struct token *token) {
  int descriptor = argument(thread, 0);
  forget_broken(token);
  tokens_init(token, token->kind, token->host);
  long fresh = tokens_open(thread, token, waits_may_block(thread, 0) ? 0 : SOCK_NONBLOCK);
  if (fresh < 0) {
    fail("%s has too many open files for the scheduler", host_of(thread)->name);
  }
  int flags = INJECT(thread, SYS_fcntl, descriptor, F_GETFD) & FD_CLOEXEC ? O_CLOEXEC : 0;
  INJECT(thread, SYS_dup3, fresh, descriptor, flags);
  INJECT(thread, SYS_close, fresh);
  waits_forget(thread);
  waits_take_descriptor(thread, 0);
}

static struct token *token_at(const struct stat *status) {
  struct token *token = S_ISSOCK(status->st_mode) ? LIST_FIRST(&buckets[status->st_ino % BUCKET_COUNT]) : NULL;
  while (token && token->inode != status->st_ino) {
    token = LIST_NEXT(token, bucket);
  }
  return token;
}

/* Returns the token behind the call's first argument, or null. */
struct token *tokens_find(struct thread *thread) {
  return waits_take_descriptor(thread, 0) ? token_at(&thread->wait.status) : NULL;
}

/* Each call is a new edge for epoll. */
void tokens_show_input(struct token *token) {
  if (token->end) {
    send(token->end, ballast, 1, QUIETLY);
    waits_stir(token->host);
  }
}

void tokens_take_input(struct thread *thread, struct token *token, bool is_more_left) {
  if (token->has_ended && token->end) {
    return;
  }
  while (recv(thread->wait.descriptor, ballast, sizeof ballast, QUIETLY) == sizeof ballast) {
  }
  if (is_more_left) {
    tokens_show_input(token);
  }
}

void tokens_show_end(struct token *token) {
  if (token->end && !token->has_ended) {
    token->has_ended = true;
    tokens_show_input(token);
    shutdown(token->end, SHUT_WR);
  }
}

void tokens_hang_up(struct token *token) {
  if (token->end && !token->has_hung_up) {
    token->has_hung_up = true;
    tokens_show_end(token);
    shutdown(token->end, SHUT_RDWR);
    epoll_ctl(ends, EPOLL_CTL_MOD, token->end, &(struct epoll_event){.events = EPOLLHUP | EPOLLET, .data.ptr = token});
    waits_stir(token->host);
  }
}

/* Only poll reports this event. POLLERR replaces the input that has woken the program. */
void tokens_correct(struct token *token, short event) {
  corrected_count += (event != 0) - (token->correction != 0);
  token->correction = event;
}

bool tokens_have_corrections(void) {
  return corrected_count > 0;
}

short tokens_correction_of(int copy) {
  struct stat status;
  const struct token *token = corrected_count > 0 && fstat(copy, &status) == 0 ? token_at(&status) : NULL;
  return token ? token->correction : 0;
}

void tokens_choke(struct thread *thread, struct token *token) {
  if (!token->is_choked) {
    token->is_choked = true;
    send(thread->wait.descriptor, ballast, BALLAST_SIZE, QUIETLY);
    send(thread->wait.descriptor, ballast, 1, QUIETLY);
  }
}

void tokens_unchoke(struct token *token) {
  if (token->is_choked && token->end) {
    token->is_choked = false;
    recv(token->end, ballast, BALLAST_SIZE + 1, QUIETLY);
    waits_stir(token->host);
  }
}

static void close_end(struct token *token) {
  close(token->end);
  token->end = 0;
  end_count--;
}

void tokens_break(struct token *token) {
  if (!token->end) {
    return;
  }
  close_end(token);
  waits_stir(token->host);
  TAILQ_INSERT_TAIL(&broken, token, link);
  if (++broken_count > BROKEN_MAX) {
    struct token *oldest = TAILQ_FIRST(&broken);
    forget_broken(oldest);
    oldest->kind->close(oldest);
  }
}

static int by_number(const void *one, const void *other) {
  const struct token *first = ((const struct epoll_event *)one)->data.ptr;
  const struct token *second = ((const struct epoll_event *)other)->data.ptr;
  return first->number < second->number ? -1 : 1;
}

/* Killed processes close their descriptors in any order, so the tokens are sorted. */
void tokens_reap_closed(void) {
  int count = end_count ? epoll_wait(ends, closed, end_count, 0) : 0;
  if (count > 1) {
    qsort(closed, count, sizeof *closed, by_number);
  }
  for (int index = 0; index < count; index++) {
    struct token *token = closed[index].data.ptr;
    if (token->has_hung_up && !(closed[index].events & EPOLLERR)) {
      continue;
    }
    close_end(token);
    LIST_REMOVE(token, bucket);
    token->kind->close(token);
  }
}
