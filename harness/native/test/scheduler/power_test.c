/* Tests what a power loss keeps. This file plays a node. It must run in an empty folder of a tmpfs, like a node's disk. */
#include "../../scheduler/disk/rules/rules.h"
#include "check.h"

static const struct host *node;
static int64_t change_count;
/* The number of the last change that a power loss has undone. */
static int64_t undone;

static struct change next_change(const char *verb) {
  return (struct change){.number = ++change_count, .time = now, .verb = verb};
}

static struct open_file open_file(const char *name) {
  struct open_file file = {.descriptor = open(name, O_RDWR | O_CREAT, 0600)};
  CHECK(fstat(file.descriptor, &file.status) == 0);
  return file;
}

static void write_file(const char *name, off_t offset, const char *text) {
  struct open_file file = open_file(name);
  struct change change = next_change("write");
  struct change *first = pagecache_before_write(node, &file, offset, strlen(text));
  if (first) {
    *first = change;
  }
  CHECK(pwrite(file.descriptor, text, strlen(text), offset) > 0);
  close(file.descriptor);
}

static void sync_file(const char *name) {
  struct open_file file = open_file(name);
  pagecache_flush_file(node, &file);
  close(file.descriptor);
}

static struct place place_of(const char *name) {
  struct place place = {.folder = open(".", O_PATH)};
  snprintf(place.name, sizeof place.name, "%s", name);
  return place;
}

static void rename_file(const char *from, const char *to) {
  renames_before_rename(node, place_of(from), place_of(to), next_change("rename"));
  CHECK(rename(from, to) == 0);
}

static void see_undone(const struct host *host, const struct change *change) {
  CHECK(host == node);
  undone = change->number;
}

static int lose_power(void) {
  return pagecache_lose(node, see_undone);
}

static bool has(const char *name, const char *expected) {
  char text[NAME_SIZE] = "";
  struct open_file file = open_file(name);
  CHECK(read(file.descriptor, text, sizeof text - 1) >= 0);
  close(file.descriptor);
  return strcmp(text, expected) == 0;
}

static void file_returns_to_its_last_sync(void) {
  write_file("log", 0, "synced");
  sync_file("log");
  write_file("log", 3, "AAAAAA");
  int64_t first_unsynced = change_count;
  write_file("log", 1, "BBBB");
  CHECK(lose_power() == 1);
  CHECK(has("log", "synced") && undone == first_unsynced);
}

static void sync_saves_only_its_own_file(void) {
  write_file("kept", 0, "one");
  write_file("lost", 0, "two");
  sync_file("kept");
  CHECK(lose_power() == 1);
  CHECK(has("kept", "one") && has("lost", ""));
}

static void old_data_is_written_back_without_a_sync(void) {
  write_file("old", 0, "old");
  now += 60 * SECOND;
  pagecache_write_back();
  CHECK(lose_power() == 0);
  CHECK(has("old", "old"));
}

static void rename_is_undone_until_a_sync_follows(void) {
  write_file("state", 0, "before");
  write_file("state.new", 0, "after");
  pagecache_flush(node);
  rename_file("state.new", "state");
  CHECK(lose_power() == 1);
  CHECK(has("state", "before") && has("state.new", "after") && undone == change_count);

  rename_file("state.new", "state");
  sync_file("state");
  CHECK(lose_power() == 0);
  CHECK(has("state", "after"));
}

int main(void) {
  pagecache_begin();
  node = add_host("n1");

  file_returns_to_its_last_sync();
  sync_saves_only_its_own_file();
  old_data_is_written_back_without_a_sync();
  rename_is_undone_until_a_sync_follows();
  return 0;
}
