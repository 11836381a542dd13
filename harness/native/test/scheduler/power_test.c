/* Tests what a power loss keeps. This file plays a node. It must run in an empty folder of a tmpfs, like a node's disk. */
#include "../../scheduler/disk/rules/rules.h"
#include "check.h"

#include <sys/mman.h>

#define SEEDS 200
#define FILE_MAX (8 * BLOCK_BYTES)

static struct journal *journal;
/* The last change that a power loss has undone. */
static struct change undone;

static struct call_stamp stamp(const char *verb) {
  static int64_t count;
  return (struct call_stamp){.number = ++count, .time = now, .verb = verb};
}

static void change_name(enum entry_kind kind, const char *name, const char *target) {
  struct entry *entry = entries_prepare(journal, kind, name, target);
  if (kind == ENTRY_CREATE) {
    CHECK(strchr(name, '.') ? close(creat(name, 0600)) == 0 : mkdir(name, 0700) == 0);
  } else {
    CHECK(kind == ENTRY_DELETE ? remove(name) == 0 : rename(name, target) == 0);
  }
  entries_record(journal, entry, stamp("name"));
}

/* A name with a dot is a file, and any other is a folder. */
static void create(const char *name) {
  change_name(ENTRY_CREATE, name, NULL);
}

static struct open_file open_file(const char *name) {
  struct open_file file = {.descriptor = open(name, strchr(name + 1, '.') ? O_RDWR : O_RDONLY)};
  CHECK(fstat(file.descriptor, &file.status) == 0);
  return file;
}

static struct file *tracked(const char *name) {
  struct open_file file = open_file(name);
  close(file.descriptor);
  return files_find(journal, &file.status);
}

static void write_bytes(const char *name, off_t offset, const char *bytes, size_t size) {
  struct open_file file = open_file(name);
  pagecache_before_write(files_track(journal, &file), file.status.st_size, offset, size, stamp("write"));
  CHECK(pwrite(file.descriptor, bytes, size, offset) == (ssize_t)size);
  close(file.descriptor);
}

static void write_text(const char *name, off_t offset, const char *text) {
  write_bytes(name, offset, text, strlen(text));
}

static void fill(const char *name, off_t offset, char byte, size_t size) {
  char bytes[FILE_MAX];
  write_bytes(name, offset, memset(bytes, byte, size), size);
}

static void resize(const char *name, off_t size) {
  struct open_file opened = open_file(name);
  struct file *file = files_track(journal, &opened);
  pagecache_before_resize(file, opened.status.st_size, size, stamp("truncate"));
  CHECK(ftruncate(opened.descriptor, size) == 0);
  mappings_see_resize(file);
  close(opened.descriptor);
}

static void sync_name(const char *name, bool is_only_data) {
  writeback_end_sync(journal, tracked(name), writeback_begin_sync(journal, tracked(name), is_only_data));
}

static void hear(const struct host *host, const struct change *change) {
  CHECK(host == journal->host);
  undone = *change;
}

static int lose(enum severity severity, uint64_t seed) {
  undone = (struct change){0};
  return power_lose(journal, severity, seed, hear);
}

static int lose_all(void) {
  return lose(LOSS_WHOLE, 0);
}

static ssize_t load(const char *name, char bytes[FILE_MAX]) {
  int file = open(name, O_RDONLY);
  ssize_t size = read(file, bytes, FILE_MAX);
  close(file);
  return size;
}

static bool has(const char *name, const char *text) {
  char bytes[FILE_MAX];
  return load(name, bytes) == (ssize_t)strlen(text) && memcmp(bytes, text, strlen(text)) == 0;
}

static bool exists(const char *name) {
  return access(name, F_OK) == 0;
}

static void save(const char *name, const char *text) {
  create(name);
  write_text(name, 0, text);
  writeback_flush(journal);
}

static void only_a_sync_of_the_same_file_saves_data(void) {
  save("a.1", "old");
  save("a.2", "");
  write_text("a.1", 1, "verwritten");
  write_text("a.2", 0, "kept");
  sync_name("a.2", false);
  CHECK(lose_all() == 1 && has("a.1", "old") && has("a.2", "kept"));
  CHECK(strstr(undone.path, "a.1") && undone.severity == LOSS_WHOLE);
  CHECK(lose_all() == 0);
}

static void a_sync_misses_what_is_written_while_it_runs(void) {
  save("b.1", "");
  write_text("b.1", 0, "before");
  struct sync sync = writeback_begin_sync(journal, tracked("b.1"), false);
  write_text("b.1", 6, "during");
  writeback_end_sync(journal, tracked("b.1"), sync);
  CHECK(lose_all() == 1 && has("b.1", "before"));
}

static void a_truncation_saves_nothing_and_is_undone(void) {
  save("c.1", "synced");
  write_text("c.1", 6, "more");
  resize("c.1", 10);
  resize("c.1", 2);
  CHECK(lose_all() == 1 && has("c.1", "synced"));
}

static void writing_the_same_bytes_loses_nothing(void) {
  save("d.1", "same");
  write_text("d.1", 0, "same");
  CHECK(lose_all() == 0);
}

static void a_rename_needs_a_sync_of_its_folder(void) {
  for (int syncs = 0; syncs <= 1; syncs++) {
    save("e.old", "old");
    create("e.new");
    write_text("e.new", 0, "new");
    sync_name("e.new", true);
    change_name(ENTRY_RENAME, "e.new", "e.old");
    if (syncs) {
      sync_name(".", false);
    }
    CHECK(lose_all() == !syncs && has("e.old", syncs ? "new" : "old") && exists("e.new") == !syncs);
  }
}

static void the_journal_keeps_its_order(void) {
  save("f.data", "data");
  create("f.first");
  create("f.second");
  create("f.third");
  sync_name("f.second", false);
  write_text("f.data", 0, "DATA");
  sync_name("f.data", true);
  CHECK(lose_all() == 1 && exists("f.first") && exists("f.second") && !exists("f.third") && has("f.data", "DATA"));
}

static void deleted_folders_come_back_and_new_ones_go(void) {
  create("g");
  save("g/file.1", "content");
  change_name(ENTRY_DELETE, "g/file.1", NULL);
  change_name(ENTRY_DELETE, "g", NULL);
  create("g");
  create("g/file.2");
  CHECK(mkfifo("g/unseen", 0600) == 0);
  change_name(ENTRY_RENAME, "g", "h");
  CHECK(lose_all() == 5 && has("g/file.1", "content") && !exists("g/file.2") && !exists("h"));
}

static void mapped_memory_needs_a_sync(void) {
  save("i.1", "");
  resize("i.1", 4);
  struct open_file file = open_file("i.1");
  mappings_add(files_track(journal, &file));
  char *memory = mmap(NULL, 4, PROT_WRITE, MAP_SHARED, file.descriptor, 0);
  memcpy(memory, "kept", 4);
  sync_name("i.1", true);
  memcpy(memory, "lost", 4);
  write_text("i.1", 4, "too");
  munmap(memory, 4);
  close(file.descriptor);
  CHECK(lose_all() == 1 && has("i.1", "kept"));
}

static void linux_writes_back_after_half_a_minute(void) {
  create("j.1");
  write_text("j.1", 0, "early");
  now += 20 * SECOND;
  write_text("j.1", 5, "late");
  now += 11 * SECOND;
  writeback_run();
  CHECK(lose_all() == 1 && has("j.1", "early"));
}

/* Returns how often the content changes from one sector to the next. */
static int count_changes(const char *bytes, ssize_t size, ssize_t unit) {
  int count = 0;
  for (ssize_t offset = 1; offset < size; offset++) {
    CHECK(bytes[offset] == bytes[offset - 1] || offset % unit == 0);
    count += bytes[offset] != bytes[offset - 1];
  }
  return count;
}

static void an_overwrite_tears_at_sectors(void) {
  char bytes[FILE_MAX];
  int most[LOSS_REORDERED + 1] = {0};
  save("k.1", "");
  for (int seed = 0; seed < SEEDS; seed++) {
    enum severity severity = seed % COUNT_OF(most);
    fill("k.1", 0, 'o', BLOCK_BYTES);
    writeback_flush(journal);
    fill("k.1", 0, 'n', BLOCK_BYTES);
    lose(severity, seed);
    CHECK(load("k.1", bytes) == BLOCK_BYTES && undone.severity <= severity);
    most[severity] = MAX(most[severity], count_changes(bytes, BLOCK_BYTES, SECTOR_BYTES));
  }
  CHECK(most[LOSS_WHOLE] == 0 && most[LOSS_TORN] == 1 && most[LOSS_REORDERED] > 1);
}

static void an_append_may_leave_whole_blocks_of_zeros(void) {
  char bytes[FILE_MAX];
  int hole_count = 0;
  save("l.1", "");
  for (int seed = 0; seed < SEEDS; seed++) {
    resize("l.1", 0);
    writeback_flush(journal);
    fill("l.1", 0, 'n', 4 * BLOCK_BYTES);
    lose(LOSS_REORDERED, seed);
    ssize_t size = load("l.1", bytes);
    CHECK(size % BLOCK_BYTES == 0);
    bool has_hole = count_changes(bytes, size, BLOCK_BYTES) > 0 || (size > 0 && bytes[0] == 0);
    CHECK(has_hole == (undone.severity == LOSS_REORDERED));
    hole_count += has_hole;
  }
  CHECK(hole_count > 0);
}

/* Each write has a higher byte than all before it. So no byte may be lower than at the last sync, or higher than the newest. */
static void random_writes_never_lose_synced_bytes(void) {
  char synced[FILE_MAX] = "";
  char newest[FILE_MAX];
  char left[FILE_MAX];
  save("m.1", "");
  for (uint64_t seed = 0; seed < SEEDS; seed++) {
    random_begin(seed);
    resize("m.1", 0);
    writeback_flush(journal);
    ssize_t synced_size = 0;
    for (char byte = 1; byte < 20; byte++) {
      fill("m.1", random_between(0, FILE_MAX / 2), byte, random_between(1, FILE_MAX / 2));
      if (random_between(0, 7) == 0) {
        sync_name("m.1", byte % 2);
        synced_size = load("m.1", synced);
      }
    }
    ssize_t newest_size = load("m.1", newest);
    lose(seed % (LOSS_REORDERED + 1), seed);
    ssize_t size = load("m.1", left);
    CHECK(synced_size <= size && size <= newest_size);
    for (ssize_t offset = 0; offset < size; offset++) {
      CHECK(left[offset] <= newest[offset] && (offset >= synced_size || left[offset] >= synced[offset]));
    }
  }
}

int main(void) {
  const struct host *node = add_host("n1");
  files_begin(node, open(".", O_PATH));
  journal = journal_of(node);
  only_a_sync_of_the_same_file_saves_data();
  a_sync_misses_what_is_written_while_it_runs();
  a_truncation_saves_nothing_and_is_undone();
  writing_the_same_bytes_loses_nothing();
  a_rename_needs_a_sync_of_its_folder();
  the_journal_keeps_its_order();
  deleted_folders_come_back_and_new_ones_go();
  mapped_memory_needs_a_sync();
  linux_writes_back_after_half_a_minute();
  an_overwrite_tears_at_sectors();
  an_append_may_leave_whole_blocks_of_zeros();
  random_writes_never_lose_synced_bytes();
  return 0;
}
