// At its first start it writes a file in each way, and after a power loss it prints those that have survived.
#include "show.h"
#include <sys/uio.h>

static const char *WAYS[] = {"old-store", "sync", "dsync", "rwf-dsync", "mprotect", "mremap", "write", "store", "range"};

static char *map(const char *name, int protection) {
  return mmap(NULL, 1, protection, MAP_SHARED, open(name, O_RDWR), 0);
}

int main(void) {
  int both = PROT_READ | PROT_WRITE, is_first = access("sync", F_OK) < 0;
  for (int i = 0; i < sizeof WAYS / sizeof *WAYS; i++) {
    if (is_first) write(creat(WAYS[i], 0600), "-", 1);
    else if (*map(WAYS[i], PROT_READ) == 'x') puts(WAYS[i]);
  }
  if (!is_first) return 0;
  sync();
  *map("old-store", both) = 'x';
  sleep(40);
  if (getenv("SYNC")) write(open("sync", O_WRONLY), "x", 1), sync();
  write(open("dsync", O_WRONLY | O_DSYNC), "x", 1);
  pwritev2(open("rwf-dsync", O_WRONLY), &(struct iovec){"x", 1}, 1, 0, RWF_DSYNC);
  char *late = map("mprotect", PROT_READ), *moved = mremap(map("mremap", both), 1, 1 << 24, MREMAP_MAYMOVE);
  mprotect(late, 1, both);
  *late = *moved = 'x';
  msync(late, 1, MS_SYNC);
  msync(moved, 1, MS_SYNC);
  write(open("write", O_WRONLY), "x", 1);
  *map("store", both) = 'x';
  int range = open("range", O_WRONLY);
  write(range, "x", 1);
  sync_file_range(range, 0, 0, SYNC_FILE_RANGE_WRITE);
  pause();
}
