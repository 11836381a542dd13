/* A write to a mapped file is no system call. So the scheduler keeps a copy of the file, and turns the differences into edits. */
#include "rules.h"

/* Each sync compares all data of the file, so there are limits to its data, and to its size with holes. */
#define DATA_BYTES_MAX (128L << 20)
#define FILE_BYTES_MAX (4L << 30)
#define CHUNK_BYTES (16 * BLOCK_BYTES)

/* Zeros are not copied, so that holes take no memory. */
static void set_shadow_size(struct file *file, off_t size) {
  if (size != file->shadow_size) {
    char *shadow = calloc(MAX(size, 1), 1);
    if (!shadow) {
      fail("the scheduler is out of memory");
    }
    for (off_t start = 0; start < MIN(size, file->shadow_size); start += BLOCK_BYTES) {
      off_t length = MIN(BLOCK_BYTES, MIN(size, file->shadow_size) - start);
      if (!is_zero(file->shadow + start, length)) {
        memcpy(shadow + start, file->shadow + start, length);
      }
    }
    free(file->shadow);
    file->shadow = shadow;
    file->shadow_size = size;
  }
}

/* Nothing of it can be undone, because that could destroy a later write to its memory. */
static void give_up(struct file *file) {
  notice(file->journal->host, "maps a large file for writing; a power loss in virtual time takes nothing from such a file");
  file->is_mapped = true;
  file->is_too_large = true;
  set_shadow_size(file, 0);
  writeback_flush_file(file);
}

static void add_edit(struct file *file, off_t offset, off_t length, bool is_appended) {
  const char *old = file->shadow + offset;
  struct edit head = {
      .call = {.time = file->look_time, .verb = "write"}, .offset = offset, .length = length, .old_size = file->shadow_size};
  head.kind = is_appended || is_zero(old, length) ? EDIT_ALLOCATE : EDIT_OVERWRITE;
  head.old_length = is_appended ? 0 : length;
  pagecache_add(file, &head, old);
}

/* Brings the copy up to date. With 'adds_edits', each block that differs becomes an edit. */
static void copy_data(struct file *file, bool adds_edits) {
  static char chunk[CHUNK_BYTES];
  int reader = files_reopen(file->handle, O_RDONLY);
  for (off_t start = 0; start < file->shadow_size && (start = lseek(reader, start, SEEK_DATA)) >= 0; start += CHUNK_BYTES) {
    start = start / BLOCK_BYTES * BLOCK_BYTES;
    off_t end = MIN(start + CHUNK_BYTES, file->shadow_size);
    files_read(file, reader, chunk, start, MAX(0, end - start));
    for (off_t offset = start; offset < end; offset += BLOCK_BYTES) {
      off_t length = MIN(BLOCK_BYTES, end - offset);
      if (memcmp(file->shadow + offset, chunk + (offset - start), length) == 0) {
        continue;
      }
      if (adds_edits) {
        add_edit(file, offset, length, false);
      }
      memcpy(file->shadow + offset, chunk + (offset - start), length);
    }
  }
  close(reader);
}

static void look(struct file *file) {
  struct stat status;
  if (file->is_too_large || fstat(file->handle, &status)) {
    return;
  }
  if (status.st_blocks * SECTOR_BYTES > DATA_BYTES_MAX || status.st_size > FILE_BYTES_MAX) {
    give_up(file);
    return;
  }
  if (file->is_mapped) {
    set_shadow_size(file, MIN(file->shadow_size, status.st_size));
    copy_data(file, true);
  }
  if (status.st_size > file->shadow_size) {
    if (file->is_mapped) {
      add_edit(file, file->shadow_size, status.st_size - file->shadow_size, true);
    }
    set_shadow_size(file, status.st_size);
    copy_data(file, false);
  }
  file->look_time = now;
}

void mappings_add(struct file *file) {
  if (!file->is_mapped) {
    look(file);
    file->is_mapped = true;
  }
}

/* Adds an edit for each block that has changed since the last look. */
void mappings_collect(struct file *file) {
  if (file->is_mapped) {
    look(file);
  }
}

/* The change of the size is an edit already. */
void mappings_see_resize(struct file *file) {
  struct stat status;
  if (file->is_too_large) {
    writeback_flush_file(file);
  } else if (file->is_mapped && fstat(file->handle, &status) == 0 && status.st_size <= FILE_BYTES_MAX) {
    set_shadow_size(file, status.st_size);
  }
}

/* For a change that cannot be undone. All of the file then counts as synced. */
void mappings_see_unknown_change(struct file *file) {
  if (file->is_mapped) {
    file->is_mapped = false;
    set_shadow_size(file, 0);
    mappings_add(file);
  }
  pagecache_drop(file, NEVER);
  entries_commit(file->journal, file->journal->step_count);
}
