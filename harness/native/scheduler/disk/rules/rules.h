/*
 * What a power loss keeps. These rules work on descriptors of the scheduler, and know no thread. docs/power-loss.md has their sources.
 *
 * The node's files always have their newest content. Beside them, the rules keep what is needed to undo each step that is not durable.
 */
#ifndef DISK_RULES_H
#define DISK_RULES_H

#include "../../base/base.h"

#define SECTOR_BYTES 512
#define BLOCK_BYTES 4096
#define SHORT_PATH_SIZE 512

/* From the mildest on. */
enum severity {
  /* Writes are lost as a whole, and so are all later ones of their file. */
  LOSS_WHOLE,
  /* The start of a write is kept. */
  LOSS_TORN,
  /* Later data or a later size is kept, and earlier data is not. */
  LOSS_REORDERED
};

/* A call that changes a file. */
struct call_stamp {
  int64_t number;
  int64_t time;
  /* Null if there is no change to tell. */
  const char *verb;
};

struct change {
  struct call_stamp call;
  char path[SHORT_PATH_SIZE];
  /* What a power loss has done to it. */
  enum severity severity;
};

struct open_file {
  int descriptor;
  struct stat status;
};

enum edit_kind {
  /* A write that only replaces data. It can reach the disk without the journal. */
  EDIT_OVERWRITE,
  /* A write that needs new blocks, or a new size. */
  EDIT_ALLOCATE,
  EDIT_RESIZE
};

/* An unsynced change of a file's content. */
struct edit {
  TAILQ_ENTRY(edit) link;
  int64_t step;
  struct call_stamp call;
  enum edit_kind kind;
  off_t offset;
  /* The write may turn out shorter. */
  off_t length;
  off_t old_size;
  /* These two are known only during a power loss. */
  off_t new_size;
  char *new_bytes;
  /* From the offset up to the end of the edit or of the old file. */
  off_t old_length;
  char old_bytes[];
};

/* A file or folder that is not quite durable. */
struct file {
  TAILQ_ENTRY(file) link;
  struct journal *journal;
  dev_t device;
  ino_t inode;
  /* It is not open for writing, which would keep the node from running the file. */
  int handle;
  char path[SHORT_PATH_SIZE];
  TAILQ_HEAD(edit_list, edit) edits;
  off_t dirty_bytes;
  /* The last steps that an fsync and an fdatasync must commit, and the last that took a name away. */
  int64_t changed_at;
  int64_t resized_at;
  int64_t unlinked_at;
  /* For a file that is mapped for writing, its content at the last look. */
  bool is_mapped;
  bool is_too_large;
  int64_t look_time;
  char *shadow;
  off_t shadow_size;
};

/* The steps of one host, in their order. A power loss keeps the first so many changes of names and sizes. */
struct journal {
  const struct host *host;
  /* The folder in which the host's paths begin. */
  int root;
  dev_t shared_memory;
  int64_t step_count;
  /* Up to this step, names and sizes are durable. */
  int64_t committed;
  TAILQ_HEAD(file_list, file) files;
  TAILQ_HEAD(entry_list, entry) entries;
};

/* Is told each change that a power loss undoes. */
typedef void undo_observer(const struct host *host, const struct change *change);

/* entries.c */
enum entry_kind {
  ENTRY_CREATE,
  ENTRY_DELETE,
  ENTRY_RENAME,
  ENTRY_EXCHANGE
};

/* The paths begin at the journal's root, and lead through no link. */
struct entry *entries_prepare(struct journal *journal, enum entry_kind kind, const char *path, const char *target);
void entries_record(struct journal *journal, struct entry *entry, struct call_stamp call);
void entries_discard(struct entry *entry);
void entries_commit(struct journal *journal, int64_t step);
void entries_commit_older(struct journal *journal, int64_t time);
int entries_undo(struct journal *journal, int64_t last_kept, undo_observer *tell);

/* files.c */
void files_begin(const struct host *host, int root);
struct journal *journal_of(const struct host *host);
int files_reopen(int descriptor, int flags);
void files_name(int descriptor, char *path, size_t size);
int files_open_in(int root, const char *path, int flags);
bool files_is_on_disk(const struct journal *journal, const struct open_file *opened, const char *path);
struct file *files_find(const struct journal *journal, const struct stat *status);
struct file *files_track(struct journal *journal, const struct open_file *opened);
void files_forget(struct file *file);
void files_read(const struct file *file, int reader, char *bytes, off_t offset, off_t length);
bool is_zero(const char *bytes, size_t size);

/* mappings.c */
void mappings_add(struct file *file);
void mappings_collect(struct file *file);
void mappings_see_resize(struct file *file);
void mappings_see_unknown_change(struct file *file);

/* pagecache.c */
struct edit *pagecache_add(struct file *file, const struct edit *head, const char *old_bytes);
void pagecache_before_write(struct file *file, off_t size, off_t offset, off_t length, struct call_stamp call);
void pagecache_before_resize(struct file *file, off_t size, off_t new_size, struct call_stamp call);
void pagecache_drop(struct file *file, int64_t last_step);

/* power.c */
int power_lose(struct journal *journal, enum severity severity, uint64_t seed, undo_observer *tell);

/* times.c */
struct file_times {
  struct timespec accessed;
  struct timespec modified;
  struct timespec changed;
  struct timespec born;
};

struct file_times *times_find(dev_t device, ino_t inode);
struct file_times *times_add(dev_t device, ino_t inode, struct file_times first);

/* writeback.c */
struct sync {
  /* The last steps whose data, and whose names and sizes, it saves. */
  int64_t data;
  int64_t journal;
};

struct sync writeback_begin_sync(struct journal *journal, struct file *file, bool is_only_data);
void writeback_end_sync(struct journal *journal, struct file *file, struct sync sync);
struct sync writeback_begin_sync_all(struct journal *journal);
void writeback_end_sync_all(struct journal *journal, struct sync sync);
void writeback_flush(struct journal *journal);
void writeback_flush_file(struct file *file);
void writeback_run(void);

#endif
