/*
 * What a container runtime does, inside the sandbox of virtual time (see the script 'sandbox').
 *
 *   container userns COMMAND...     runs COMMAND as root of new namespaces, in which all users of the sandbox exist
 *   container place ROOT PATH KIND  makes a folder (KIND d) or a file (f) in ROOT, and prints its path without links
 *   container name NAME             sets the host name; unlike the program 'hostname', an engine takes any name, such as store_1
 *   container hold ROOT             makes ROOT the root of a new mount namespace, prints its process ID, and waits
 *   container run [OPTION]... -- COMMAND...
 *
 * 'run' starts COMMAND as process 1 of a new namespace, and returns its exit status:
 *
 *   -u USER[:GROUP]  by name or number, as in a Dockerfile
 *   -g GROUP         one more group
 *   -c MASK          the capabilities that root has, in hexadecimal digits
 *   -w FOLDER        the working folder
 *   -e FOLDER        is emptied first, like a tmpfs
 *   -i               an init process becomes process 1
 *   -n               the input is empty
 *   -l               the output goes to the log, like the errors
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <grp.h>
#include <limits.h>
#include <linux/capability.h>
#include <pwd.h>
#include <sched.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#define STATUS_FAILED 125
#define STATUS_NOT_FOUND 127
#define GROUPS_MAX 64
/* Engines differ in this limit, and programs size their tables by it. */
#define DESCRIPTORS_MAX 1048576

struct identity {
  uid_t user;
  gid_t group;
  gid_t groups[GROUPS_MAX];
  size_t group_count;
};

static void require(bool holds, const char *action, const char *object) {
  if (!holds) {
    fprintf(stderr, "cannot %s %s (%s)\n", action, object, strerror(errno));
    exit(STATUS_FAILED);
  }
}

/* Reaps all children, and ends like this one. */
static _Noreturn void follow(pid_t child) {
  int status = 0;
  require(child > 0, "start", "a process");
  for (pid_t ended = 0; ended != child;) {
    ended = wait(&status);
    require(ended > 0 || errno == EINTR, "wait for", "a process");
  }
  exit(WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status));
}

static _Noreturn void become(char **words) {
  execvp(words[0], words);
  fprintf(stderr, "%s: %s\n", words[0], strerror(errno));
  exit(STATUS_NOT_FOUND);
}

/* ---- userns ---- */

/* Each ID of this namespace stands for itself in the child's. */
static void map_ids(pid_t child, const char *name) {
  char path[64];
  snprintf(path, sizeof path, "/proc/self/%s", name);
  FILE *own = fopen(path, "r");
  snprintf(path, sizeof path, "/proc/%d/%s", child, name);
  FILE *theirs = fopen(path, "w");
  require(own && theirs, "open", path);
  for (unsigned first, count; fscanf(own, "%u %*u %u", &first, &count) == 2;) {
    fprintf(theirs, "%u %u %u\n", first, first, count);
  }
  fclose(own);
  require(fclose(theirs) == 0, "write", path);
}

static _Noreturn void enter_user_namespace(char **words) {
  pid_t child = fork();
  if (child == 0) {
    require(unshare(CLONE_NEWUSER | CLONE_NEWNS | CLONE_NEWNET) == 0, "create", "a user namespace");
    raise(SIGSTOP);
    become(words);
  }
  int status = 0;
  if (child < 0 || waitpid(child, &status, WUNTRACED) < 0 || !WIFSTOPPED(status)) {
    exit(STATUS_FAILED);
  }
  map_ids(child, "uid_map");
  map_ids(child, "gid_map");
  kill(child, SIGCONT);
  follow(child);
}

/* ---- place and hold ---- */

static void make_parents(char *path) {
  for (char *slash = strchr(path + 1, '/'); slash; slash = strchr(slash + 1, '/')) {
    *slash = '\0';
    mkdir(path, 0755);
    *slash = '/';
  }
}

/* A link in an image, such as /var/run, must not lead out of it. */
static int place(const char *root, char *path, bool is_folder) {
  char real[PATH_MAX];
  require(chroot(root) == 0 && chdir("/") == 0, "enter", root);
  make_parents(path);
  if (access(path, F_OK) != 0) {
    require(is_folder ? mkdir(path, 0755) == 0 : creat(path, 0644) >= 0, "create", path);
  }
  require(realpath(path, real), "find", path);
  puts(real);
  return 0;
}

static _Noreturn void hold(const char *root) {
  require(unshare(CLONE_NEWNS) == 0 && chdir(root) == 0, "enter", root);
  require(syscall(SYS_pivot_root, ".", ".") == 0 && umount2(".", MNT_DETACH) == 0 && chdir("/") == 0, "change the root to", root);
  printf("%d\n", getpid());
  fclose(stdout);
  for (;;) {
    pause();
  }
}

/* ---- run ---- */

static bool is_number(const char *text) {
  return *text && !text[strspn(text, "0123456789")];
}

static gid_t find_group(const char *name) {
  if (is_number(name)) {
    return strtoul(name, NULL, 10);
  }
  FILE *all = fopen("/etc/group", "re");
  require(all, "find the group", name);
  gid_t found = -1;
  for (const struct group *one; found == (gid_t)-1 && (one = fgetgrent(all));) {
    found = strcmp(one->gr_name, name) == 0 ? one->gr_gid : found;
  }
  fclose(all);
  errno = ENOENT;
  require(found != (gid_t)-1, "find the group", name);
  return found;
}

static void add_group(struct identity *identity, gid_t group) {
  if (identity->group_count < GROUPS_MAX) {
    identity->groups[identity->group_count++] = group;
  }
}

static void add_groups_of(struct identity *identity, const char *user) {
  FILE *all = fopen("/etc/group", "re");
  for (const struct group *one; all && (one = fgetgrent(all));) {
    for (char **member = one->gr_mem; *member; member++) {
      if (strcmp(*member, user) == 0) {
        add_group(identity, one->gr_gid);
      }
    }
  }
  if (all) {
    fclose(all);
  }
}

/* Like Docker, it also sets HOME. A number needs no account. */
static void find_user(struct identity *identity, char *name) {
  char *colon = strchr(name, ':');
  if (colon) {
    *colon = '\0';
  }
  identity->user = strtoul(name, NULL, 10);
  FILE *all = fopen("/etc/passwd", "re");
  const struct passwd *one = NULL;
  while (all && (one = fgetpwent(all)) && !(is_number(name) ? one->pw_uid == identity->user : strcmp(one->pw_name, name) == 0)) {
  }
  if (all) {
    fclose(all);
  }
  errno = ENOENT;
  require(one || is_number(name), "find the user", name);
  setenv("HOME", one ? one->pw_dir : "/", 0);
  if (one) {
    identity->user = one->pw_uid;
    identity->group = one->pw_gid;
  }
  if (colon) {
    identity->group = find_group(colon + 1);
  } else if (one) {
    add_groups_of(identity, one->pw_name);
  }
  add_group(identity, identity->group);
}

static int remove_entry(const char *path, const struct stat *status, int kind, struct FTW *position) {
  (void)status;
  (void)kind;
  if (position->level > 0) {
    remove(path);
  }
  return 0;
}

/* The root of an image is the true root of the engine's machine. These parts of /proc would let it out. */
static void mount_processes(void) {
  static const char *const read_only[] = {"/proc/sys", "/proc/sysrq-trigger", "/proc/bus", "/proc/fs", "/proc/irq"};
  static const char *const hidden[] = {"/proc/acpi", "/proc/asound",     "/proc/scsi",        "/proc/kcore",        "/proc/keys",
                                       "/proc/kmsg", "/proc/timer_list", "/proc/sched_debug", "/proc/latency_stats"};
  unsigned long plain = MS_NOSUID | MS_NODEV | MS_NOEXEC;
  require(mount("proc", "/proc", "proc", plain, NULL) == 0, "mount", "/proc");
  for (size_t index = 0; index < sizeof read_only / sizeof *read_only; index++) {
    const char *path = read_only[index];
    bool is_bound = mount(path, path, NULL, MS_BIND, NULL) == 0;
    require(is_bound ? mount(NULL, path, NULL, MS_REMOUNT | MS_BIND | MS_RDONLY | plain, NULL) == 0 : errno == ENOENT, "protect", path);
  }
  for (size_t index = 0; index < sizeof hidden / sizeof *hidden; index++) {
    const char *path = hidden[index];
    require(mount("/dev/null", path, NULL, MS_BIND, NULL) == 0 || errno == ENOENT || mount("none", path, "tmpfs", MS_RDONLY, NULL) == 0,
            "hide", path);
  }
}

static void limit_descriptors(void) {
  struct rlimit limit;
  if (getrlimit(RLIMIT_NOFILE, &limit) == 0) {
    limit.rlim_cur = limit.rlim_max = limit.rlim_max < DESCRIPTORS_MAX ? limit.rlim_max : DESCRIPTORS_MAX;
    setrlimit(RLIMIT_NOFILE, &limit);
  }
}

static void give_up_rights(const struct identity *identity, uint64_t capabilities) {
  for (int number = 0; prctl(PR_CAPBSET_READ, number) >= 0; number++) {
    require((capabilities >> number & 1) || prctl(PR_CAPBSET_DROP, number) == 0, "drop", "a capability");
  }
  require(setgroups(identity->group_count, identity->groups) == 0 && setgid(identity->group) == 0 && setuid(identity->user) == 0, "change",
          "the user");
  uint32_t low = identity->user == 0 ? capabilities : 0;
  uint32_t high = identity->user == 0 ? capabilities >> 32 : 0;
  struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
  struct __user_cap_data_struct sets[] = {{.effective = low, .permitted = low}, {.effective = high, .permitted = high}};
  require(syscall(SYS_capset, &header, sets) == 0, "drop", "the capabilities");
}

static _Noreturn void run(int count, char **words) {
  struct identity identity = {0};
  uint64_t capabilities = 0;
  const char *folder = "/";
  bool has_init = false;
  for (int option; (option = getopt(count, words, "+u:g:c:w:e:inl")) != -1;) {
    switch (option) {
    case 'u':
      find_user(&identity, optarg);
      break;
    case 'g':
      add_group(&identity, find_group(optarg));
      break;
    case 'c':
      capabilities = strtoull(optarg, NULL, 16);
      break;
    case 'w':
      folder = optarg;
      break;
    case 'e':
      nftw(optarg, remove_entry, 16, FTW_DEPTH | FTW_PHYS | FTW_MOUNT);
      break;
    case 'i':
      has_init = true;
      break;
    case 'n':
      require(freopen("/dev/null", "r", stdin), "open", "/dev/null");
      break;
    case 'l':
      dup2(STDERR_FILENO, STDOUT_FILENO);
      break;
    default:
      exit(STATUS_FAILED);
    }
  }
  require(unshare(CLONE_NEWPID | CLONE_NEWNS) == 0, "create", "the namespaces of a container");
  pid_t child = fork();
  if (child != 0) {
    follow(child);
  }
  mount_processes();
  limit_descriptors();
  umask(022);
  require(chdir(folder) == 0, "enter", folder);
  give_up_rights(&identity, capabilities);
  if (has_init && (child = fork()) != 0) {
    follow(child);
  }
  become(words + optind);
}

int main(int count, char **words) {
  const char *verb = count > 2 ? words[1] : "";
  if (strcmp(verb, "userns") == 0) {
    enter_user_namespace(words + 2);
  } else if (strcmp(verb, "place") == 0 && count == 5) {
    return place(words[2], words[3], *words[4] == 'd');
  } else if (strcmp(verb, "name") == 0) {
    require(sethostname(words[2], strlen(words[2])) == 0, "set the host name", words[2]);
    return 0;
  } else if (strcmp(verb, "hold") == 0) {
    hold(words[2]);
  } else if (strcmp(verb, "run") == 0) {
    run(count - 1, words + 1);
  }
  fputs("usage: container userns|place|name|hold|run ARGUMENT...\n", stderr);
  return STATUS_FAILED;
}
