/* What a power loss keeps. These rules work on descriptors of the scheduler, and know no thread. */
#ifndef DISK_RULES_H
#define DISK_RULES_H

#include "../../base/base.h"

/* A call that changes a file. */
struct change {
  int64_t number;
  int64_t time;
  /* Null if there is no change to tell. */
  const char *verb;
  char path[512];
};

/* Is told each change that a power loss undoes. */
typedef void undo_observer(const struct host *host, const struct change *change);

/* pagecache.c */
struct open_file {
  int descriptor;
  struct stat status;
};

void pagecache_begin(void);
struct change *pagecache_before_write(const struct host *host, const struct open_file *opened, off_t offset, size_t size);
void pagecache_see_mapping(const struct host *host, const struct open_file *opened);
void pagecache_flush_file(const struct host *host, const struct open_file *opened);
void pagecache_flush(const struct host *host);
void pagecache_write_back(void);
int pagecache_lose(const struct host *host, undo_observer *tell);
bool pagecache_is_in_layer(int descriptor);

/* renames.c */
struct place {
  /* A descriptor, or -1. */
  int folder;
  char name[NAME_MAX + 1];
};

void renames_before_rename(const struct host *host, struct place from, struct place to, struct change change);
void renames_flush(const struct host *host);
bool renames_lose(const struct host *host, undo_observer *tell);

#endif
