/* The unsynced content of files. Before a write or a truncation, the scheduler saves the bytes that it replaces. */
#include "rules.h"

/* With more than this, the file is written back. Linux may do that at any time. */
#define DIRTY_BYTES_MAX (128L << 20)

static off_t weight_of(const struct edit *edit) {
  return sizeof *edit + (edit->kind == EDIT_RESIZE ? edit->old_length : edit->length);
}

/* Copies the head, and gives it the next step. */
struct edit *pagecache_add(struct file *file, const struct edit *head, const char *old_bytes) {
  struct edit *edit = reallocate(NULL, sizeof *edit + head->old_length);
  *edit = *head;
  if (head->old_length > 0) {
    memcpy(edit->old_bytes, old_bytes, head->old_length);
  }
  edit->step = file->changed_at = ++file->journal->step_count;
  TAILQ_INSERT_TAIL(&file->edits, edit, link);
  file->dirty_bytes += weight_of(edit);
  return edit;
}

/* A block of zeros may be a hole. Taking it for one allows fewer losses, and never more. */
static bool has_empty_block(const char *bytes, off_t length) {
  for (off_t start = 0; start < length; start += BLOCK_BYTES) {
    if (is_zero(bytes + start, BLOCK_BYTES)) {
      return true;
    }
  }
  return false;
}

static void save(struct file *file, struct edit head) {
  head.old_length = MAX(0, MIN(head.length, head.old_size - head.offset));
  if (head.old_length == 0) {
    pagecache_add(file, &head, NULL);
    return;
  }
  off_t start = head.offset / BLOCK_BYTES * BLOCK_BYTES;
  off_t length = roundup(head.offset + head.old_length, BLOCK_BYTES) - start;
  char *blocks = reallocate(NULL, length);
  int reader = files_reopen(file->handle, O_RDONLY);
  files_read(file, reader, blocks, start, length);
  close(reader);
  if (head.kind == EDIT_OVERWRITE && has_empty_block(blocks, length)) {
    head.kind = EDIT_ALLOCATE;
  }
  pagecache_add(file, &head, blocks + (head.offset - start));
  free(blocks);
}

/* Returns false if the change is too large to be kept. It then counts as synced. */
static bool make_room(struct file *file, off_t bytes) {
  if (file->dirty_bytes + bytes > DIRTY_BYTES_MAX) {
    pagecache_drop(file, NEVER);
    entries_commit(file->journal, file->journal->step_count);
  }
  return bytes <= DIRTY_BYTES_MAX;
}

/* For a mapped file, mappings.c finds the write later. */
void pagecache_before_write(struct file *file, off_t size, off_t offset, off_t length, struct call_stamp call) {
  if (file->is_mapped || offset < 0 || length <= 0 || offset > NEVER - length || !make_room(file, length)) {
    return;
  }
  enum edit_kind kind = offset + length > size ? EDIT_ALLOCATE : EDIT_OVERWRITE;
  save(file, (struct edit){.call = call, .kind = kind, .offset = offset, .length = length, .old_size = size});
}

/* Logs are often preallocated, and need no copy of their empty end. */
static off_t end_of_data(const struct file *file, off_t offset) {
  int reader = files_reopen(file->handle, O_RDONLY);
  for (off_t start; (start = lseek(reader, offset, SEEK_DATA)) >= 0;) {
    offset = lseek(reader, start, SEEK_HOLE);
  }
  close(reader);
  return offset;
}

void pagecache_before_resize(struct file *file, off_t size, off_t new_size, struct call_stamp call) {
  if (new_size == size || new_size < 0) {
    return;
  }
  mappings_collect(file);
  off_t kept = MIN(size, new_size);
  off_t length = kept < size ? end_of_data(file, kept) - kept : 0;
  if (make_room(file, length)) {
    save(file, (struct edit){.call = call, .kind = EDIT_RESIZE, .offset = kept, .length = length, .old_size = size});
    file->resized_at = file->changed_at;
  }
}

/* The edits up to this step can no longer be lost. */
void pagecache_drop(struct file *file, int64_t last_step) {
  FOREACH (edit, edit, &file->edits) {
    if (edit->step > last_step) {
      return;
    }
    file->dirty_bytes -= weight_of(edit);
    TAILQ_REMOVE(&file->edits, edit, link);
    free(edit->new_bytes);
    free(edit);
  }
}
