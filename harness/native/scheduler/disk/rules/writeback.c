/*
 * What makes a step durable. A sync saves the data that its file had when the sync began. It also commits the journal up to the file's
 * last change, with all changes of other names and sizes before that. Without a sync, Linux writes everything back after a while.
 */
#include "rules.h"

/* Linux's dirty_expire_centisecs, and XFS's xfssyncd_centisecs. */
#define DIRTY_TIME_MAX (30 * SECOND)
#define PERIOD (100 * MILLISECOND)
/* Linux's dirty_writeback_centisecs. */
#define MAPPING_PERIOD (5 * SECOND)

/* New blocks are found only when the data is written, so that is the file's last change. */
static bool allocates(const struct file *file) {
  FOREACH (edit, edit, &file->edits) {
    if (edit->kind == EDIT_ALLOCATE) {
      return true;
    }
  }
  return file->is_too_large;
}

/* The file is null if it has no change that could be lost. */
struct sync writeback_begin_sync(struct journal *journal, struct file *file, bool is_only_data) {
  if (!file) {
    return (struct sync){0};
  }
  mappings_collect(file);
  int64_t needed = is_only_data ? file->resized_at : file->changed_at;
  return (struct sync){.data = journal->step_count, .journal = allocates(file) ? journal->step_count : needed};
}

void writeback_end_sync(struct journal *journal, struct file *file, struct sync sync) {
  if (file) {
    pagecache_drop(file, sync.data);
  }
  entries_commit(journal, sync.journal);
}

struct sync writeback_begin_sync_all(struct journal *journal) {
  FOREACH (file, file, &journal->files) {
    mappings_collect(file);
  }
  return (struct sync){.data = journal->step_count, .journal = journal->step_count};
}

void writeback_end_sync_all(struct journal *journal, struct sync sync) {
  FOREACH (file, file, &journal->files) {
    pagecache_drop(file, sync.data);
  }
  entries_commit(journal, sync.journal);
}

void writeback_flush(struct journal *journal) {
  writeback_end_sync_all(journal, writeback_begin_sync_all(journal));
}

void writeback_flush_file(struct file *file) {
  writeback_end_sync(file->journal, file, writeback_begin_sync(file->journal, file, false));
}

static void write_back_older(struct file *file, int64_t time) {
  for (struct edit *edit; (edit = TAILQ_FIRST(&file->edits)) && edit->call.time < time;) {
    writeback_end_sync(file->journal, file, (struct sync){.data = edit->step, .journal = edit->step});
  }
}

/* The handle of a deleted file would keep its space. */
static bool is_needless(const struct file *file) {
  int64_t committed = file->journal->committed;
  struct stat status;
  if (TAILQ_EMPTY(&file->edits) && !file->is_mapped) {
    return file->changed_at <= committed;
  }
  return file->unlinked_at <= committed && (fstat(file->handle, &status) || status.st_nlink == 0);
}

void writeback_run(void) {
  static int64_t last;
  if (now / PERIOD == last / PERIOD) {
    return;
  }
  bool looks_at_mappings = now / MAPPING_PERIOD != last / MAPPING_PERIOD;
  int64_t oldest = now / PERIOD * PERIOD - DIRTY_TIME_MAX;
  last = now;
  for (const struct host *host = hosts; host < hosts + host_count; host++) {
    struct journal *journal = journal_of(host);
    if (!journal) {
      continue;
    }
    entries_commit_older(journal, oldest);
    FOREACH (file, file, &journal->files) {
      if (looks_at_mappings) {
        mappings_collect(file);
      }
      write_back_older(file, oldest);
      if (is_needless(file)) {
        files_forget(file);
      }
    }
  }
}
