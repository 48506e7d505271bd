// The steps of power-loss.live.test.ts that Node cannot take: sync-steps STEP FILE NUMBER LETTER COUNTERS WRITES
#include <fcntl.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

static int fd;
static atomic_int is_synced;

static void *sync_file(void *_) {
  fdatasync(fd);
  is_synced = 1;
  return NULL;
}

// Of a disk, as in Linux's Documentation/block/stat.rst.
struct writes {
  long ended, in_flight;
};

static struct writes writes_of(int counters) {
  char text[256] = "";
  struct writes writes = {};
  pread(counters, text, sizeof text - 1, 0);
  sscanf(text, "%*d %*d %*d %*d %ld %*d %*d %*d %ld", &writes.ended, &writes.in_flight);
  return writes;
}

int main(int _, char **words) {
  char *step = words[1], letters[10];
  long number = atol(words[3]);
  memset(letters, *words[4], sizeof letters);
  fd = open(words[2], O_RDWR | (strcmp(step, "dsync") ? 0 : O_DSYNC));
  if (fd < 0) return 0;
  long size = lseek(fd, 0, SEEK_END);
  if (!strcmp(step, "dsync")) return pwrite(fd, letters, sizeof letters, number) < 0;
  if (!strcmp(step, "race")) {
    pthread_t thread;
    int counters = open(words[5], O_RDONLY);
    long awaited = writes_of(counters).ended + atol(words[6]);
    pthread_create(&thread, NULL, sync_file, NULL);
    // Once the disk is busy, the sync has chosen its pages. The race comes after WRITES of them have ended.
    while (!is_synced && !writes_of(counters).in_flight);
    while (!is_synced && writes_of(counters).ended < awaited);
    pwrite(fd, letters, sizeof letters, number < 0 ? size : number);
    return pthread_join(thread, NULL);
  }
  if (number + (long)sizeof letters > size) return 0;
  char *page = (char *)mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0) + number;
  memcpy(page, letters, sizeof letters);
  return !strcmp(step, "msync") && msync(page, sizeof letters, MS_SYNC);
}
