/*
 * A power loss. It takes each file back to its synced content, and then repeats the parts of its edits that have reached the disk.
 *
 * The journal is cut at one step: later changes of names and sizes are lost, and so is later data in new blocks. Beyond that, each
 * sector has the content that it had at some step of its own. A new block gets its place only once it is written, so it is not torn.
 */
#include "rules.h"

struct loss {
  enum severity severity;
  uint64_t random;
  int64_t last_committed;
};

/* The loss of one file. */
struct damage {
  const struct loss *loss;
  struct file *file;
  int descriptor;
  /* Pairs of the first and last block of each range that has no place on the disk yet. */
  off_t *new_blocks;
  size_t new_count;
  /* A torn file has all edits before this step, and that one up to the tear. */
  int64_t torn_step;
  off_t tear;
  uint64_t salt;
  /* Whether an append leaves its new size although its data is lost. */
  bool keeps_sizes;
  /* The first edit that has lost something. */
  struct change first;
};

static int64_t draw(uint64_t *random, int64_t least, int64_t most) {
  return least + (int64_t)(random_next(random) % (uint64_t)(most - least + 1));
}

static void check(const struct damage *damage, bool works) {
  if (!works) {
    fail("the scheduler cannot take the unsynced data from %s of %s (%s)", damage->file->path, damage->file->journal->host->name,
         strerror(errno));
  }
}

/* Writes only the blocks that differ, so holes stay. */
static void put(const struct damage *damage, const char *bytes, off_t offset, off_t length) {
  char present[BLOCK_BYTES];
  for (off_t done = 0; done < length; done += BLOCK_BYTES) {
    off_t count = MIN(BLOCK_BYTES, length - done);
    bool is_there = pread(damage->descriptor, present, count, offset + done) == count && memcmp(present, bytes + done, count) == 0;
    check(damage, is_there || pwrite(damage->descriptor, bytes + done, count, offset + done) == count);
  }
}

/* Also learns what the edit has really done. */
static void undo(const struct damage *damage, struct edit *edit) {
  edit->new_size = lseek(damage->descriptor, 0, SEEK_END);
  edit->length = edit->kind == EDIT_RESIZE ? 0 : MAX(0, MIN(edit->length, edit->new_size - edit->offset));
  edit->new_bytes = reallocate(NULL, edit->length);
  files_read(damage->file, damage->descriptor, edit->new_bytes, edit->offset, edit->length);
  check(damage, ftruncate(damage->descriptor, edit->old_size) == 0);
  put(damage, edit->old_bytes, edit->offset, edit->old_length);
}

/* Appends extend the last range, so the list stays short. */
static void note_new_blocks(struct damage *damage, const struct edit *edit) {
  off_t first = edit->offset / BLOCK_BYTES;
  off_t last = (edit->offset + edit->length - 1) / BLOCK_BYTES;
  off_t *range = damage->new_count ? damage->new_blocks + damage->new_count - 2 : NULL;
  if (range && range[0] <= first && first <= range[1] + 1) {
    range[1] = MAX(range[1], last);
    return;
  }
  damage->new_blocks = reallocate(damage->new_blocks, (damage->new_count + 2) * sizeof *damage->new_blocks);
  damage->new_blocks[damage->new_count++] = first;
  damage->new_blocks[damage->new_count++] = last;
}

static bool is_new(const struct damage *damage, off_t offset) {
  for (size_t index = 0; index < damage->new_count; index += 2) {
    if (damage->new_blocks[index] <= offset / BLOCK_BYTES && offset / BLOCK_BYTES <= damage->new_blocks[index + 1]) {
      return true;
    }
  }
  return false;
}

/* Half of the blocks are written as a whole. Of the parts, a third is old, a third is new, and a third is in between. */
static int64_t reordered_step(const struct damage *damage, off_t start) {
  uint64_t random = damage->salt + start / BLOCK_BYTES * BLOCK_BYTES;
  if (draw(&random, 0, 1)) {
    random += start % BLOCK_BYTES;
  }
  int64_t first = TAILQ_FIRST(&damage->file->edits)->step;
  int64_t last = TAILQ_LAST(&damage->file->edits, edit_list)->step;
  int64_t choice = draw(&random, 0, 2);
  return choice == 0 ? 0 : choice == 1 ? last : draw(&random, first, last);
}

/* Returns the last step that the sector or block at this offset has on the disk. */
static int64_t last_written(const struct damage *damage, off_t start, off_t size) {
  switch (damage->loss->severity) {
  case LOSS_TORN:
    return start + size <= damage->tear ? damage->torn_step : damage->torn_step - 1;
  case LOSS_REORDERED:
    return reordered_step(damage, start);
  default:
    return 0;
  }
}

static void note_lost(struct damage *damage, const struct edit *edit, bool is_torn) {
  if (!damage->first.call.verb) {
    damage->first.call = edit->call;
    damage->first.severity = is_torn ? LOSS_TORN : LOSS_WHOLE;
  }
}

static void note_kept(struct damage *damage) {
  damage->first.severity = damage->first.call.verb ? LOSS_REORDERED : LOSS_WHOLE;
}

static void redo_write(struct damage *damage, const struct edit *edit) {
  bool has_kept = false;
  for (off_t offset = edit->offset, end = offset; end < edit->offset + edit->length; offset = end) {
    bool is_new_block = is_new(damage, offset);
    off_t size = is_new_block ? BLOCK_BYTES : SECTOR_BYTES;
    off_t start = offset / size * size;
    off_t done = offset - edit->offset;
    end = MIN(start + size, edit->offset + edit->length);
    int64_t last = last_written(damage, start, size);
    bool changes = end > edit->old_size || memcmp(edit->old_bytes + done, edit->new_bytes + done, end - offset) != 0;
    if (edit->step <= (is_new_block ? MIN(last, damage->loss->last_committed) : last)) {
      put(damage, edit->new_bytes + done, offset, end - offset);
      if (changes) {
        has_kept = true;
        note_kept(damage);
      }
    } else if (changes) {
      note_lost(damage, edit, has_kept);
    }
  }
  if (damage->keeps_sizes && edit->step <= damage->loss->last_committed && lseek(damage->descriptor, 0, SEEK_END) < edit->new_size) {
    check(damage, ftruncate(damage->descriptor, edit->new_size) == 0);
    note_kept(damage);
  }
}

static void redo(struct damage *damage, const struct edit *edit) {
  if (edit->kind != EDIT_RESIZE) {
    redo_write(damage, edit);
  } else if (edit->new_size == edit->old_size) {
    /* The call has failed. */
    return;
  } else if (edit->step <= damage->loss->last_committed) {
    check(damage, ftruncate(damage->descriptor, edit->new_size) == 0);
  } else {
    note_lost(damage, edit, false);
  }
}

/* Each edit is equally likely to be torn. */
static void choose_places(struct damage *damage, uint64_t random) {
  int64_t count = 0;
  damage->salt = random_next(&random);
  damage->keeps_sizes = draw(&random, 0, 1) && damage->loss->severity == LOSS_REORDERED;
  FOREACH (edit, edit, &damage->file->edits) {
    if (edit->kind == EDIT_ALLOCATE && edit->length > 0) {
      note_new_blocks(damage, edit);
    }
    if (draw(&random, 0, count++) == 0) {
      damage->torn_step = edit->step;
      damage->tear = draw(&random, edit->offset, edit->offset + edit->length + SECTOR_BYTES);
    }
  }
}

/* Returns whether the file has lost something. */
static bool damage_file(struct loss *loss, struct file *file, undo_observer *tell) {
  struct damage damage = {.loss = loss, .file = file, .descriptor = files_reopen(file->handle, O_RDWR)};
  check(&damage, damage.descriptor >= 0);
  for (struct edit *edit = TAILQ_LAST(&file->edits, edit_list); edit; edit = TAILQ_PREV(edit, edit_list, link)) {
    undo(&damage, edit);
  }
  choose_places(&damage, random_next(&loss->random));
  FOREACH (edit, edit, &file->edits) {
    redo(&damage, edit);
  }
  close(damage.descriptor);
  free(damage.new_blocks);
  if (damage.first.call.verb) {
    memcpy(damage.first.path, file->path, sizeof file->path);
    tell(file->journal->host, &damage.first);
  }
  return damage.first.call.verb;
}

static bool is_gone(const struct file *file, int64_t last_committed) {
  struct stat status;
  return file->unlinked_at <= last_committed && fstat(file->handle, &status) == 0 && status.st_nlink == 0;
}

/* Returns how many files and names have lost something. The processes of the node must have ended. */
int power_lose(struct journal *journal, enum severity severity, uint64_t seed, undo_observer *tell) {
  int64_t last_step = writeback_begin_sync_all(journal).data;
  struct loss loss = {.severity = severity, .random = seed, .last_committed = journal->committed};
  if (severity != LOSS_WHOLE) {
    bool is_journal_whole = draw(&loss.random, 0, 2) > 0;
    loss.last_committed = draw(&loss.random, is_journal_whole ? last_step : journal->committed, last_step);
  }
  int count = 0;
  FOREACH (file, file, &journal->files) {
    if (!TAILQ_EMPTY(&file->edits) && !is_gone(file, loss.last_committed)) {
      count += damage_file(&loss, file, tell);
    }
    files_forget(file);
  }
  return count + entries_undo(journal, loss.last_committed, tell);
}
