/* What the files of the launcher share. main.c says what the launcher does. */
#define _GNU_SOURCE
#include <elf.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/audit.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/user.h>
#include <time.h>
#include <unistd.h>

#define SECOND 1000000000L
#define MILLI 1000000L
#define WALL (1 << CLOCK_REALTIME | 1 << CLOCK_REALTIME_COARSE | 1 << CLOCK_TAI)
#define STEADY (1 << CLOCK_MONOTONIC | 1 << CLOCK_MONOTONIC_RAW | 1 << CLOCK_MONOTONIC_COARSE | 1 << CLOCK_BOOTTIME)
#define IS(kind, id) ((unsigned)(id) <= CLOCK_TAI && (kind) >> (id) & 1)
#define INLINE static inline __attribute__((always_inline))

#if defined(__x86_64__)
#define ARCH AUDIT_ARCH_X86_64
#define STACK(r) (r).rsp
#define CALL(r) (r).orig_rax
#define RESULT(r) (r).rax
#define ARGUMENT(r, n) (*((unsigned long long *[]){&(r).rdi, &(r).rsi, &(r).rdx, &(r).r10, &(r).r8})[n])
#elif defined(__aarch64__)
#define ARCH AUDIT_ARCH_AARCH64
#define STACK(r) (r).sp
#define CALL(r) (r).regs[8]
#define RESULT(r) (r).regs[0]
#define ARGUMENT(r, n) (r).regs[n]
#else
#error "the launcher supports only x86-64 and arm64"
#endif

/*
 * How wrong the clocks are, in nanoseconds. All clocks have drifted by 'drift' at the true monotonic time 'at'; only the wall clock
 * has the 'jump'. 'before' and 'after' are (rate - 1) in 1/1024. A new rate begins a little in the future, so that no thread sees its
 * monotonic clock go back.
 */
struct skew { int64_t at, drift, jump; int32_t before, after; };

INLINE int64_t offset_of(const volatile struct skew *s, int id, int64_t now) {
  return s->drift + (((now - s->at) * (now < s->at ? s->before : s->after)) >> 10) + (IS(WALL, id) ? s->jump : 0);
}

INLINE int64_t true_time(int id) {
  struct timespec t;
  clock_gettime(id, &t);
  return t.tv_sec * SECOND + t.tv_nsec;
}

INLINE long registers(int request, pid_t thread, struct user_regs_struct *r) {
  return ptrace(request, thread, NT_PRSTATUS, &(struct iovec){r, sizeof *r});
}

/* Reads the start of a file as a string, which is empty after an error. */
INLINE char *read_text(const char *path, char *text, size_t size) {
  int fd = open(path, O_RDONLY | O_CLOEXEC);
  ssize_t count = fd < 0 ? 0 : read(fd, text, size - 1);
  if (fd >= 0) close(fd);
  text[count < 0 ? 0 : count] = 0;
  return text;
}

/* clocks.c */
struct clock_report { int processes, current; uint64_t reads[2]; };
extern struct skew skew;
void clocks_set(long jump_ms, int rate_percent);
const char *clocks_adopt(pid_t process);
struct clock_report clocks_report(void);

/* timeouts.c */
int timeouts_convert(pid_t thread, struct user_regs_struct *r);
void timeouts_restore(pid_t thread);

/* syncs.c */
extern long syncs_slowed, syncs_failed;
void syncs_set(long delay_ms, int all_fail, int next_fails);
void syncs_hold(pid_t thread);
int64_t syncs_release(int64_t now);

/* files.c */
void files_see(pid_t program, pid_t thread, struct user_regs_struct *r);

/* control.c */
extern const char *control_folder;
void control_read(void);
void control_answer(void);
void control_complain(const char *problem);
