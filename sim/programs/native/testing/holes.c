// Sparse files. With an argument it tries O_DIRECT, whose alignment depends on the real disk.
#include "show.h"

#define GB (1L << 30)
#define PUNCH (FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE)

// Rounded, because a file system may also count the blocks of its own tree.
static long megabytes(int fd) { return fstat(fd, &st) ?: st.st_blocks / 2048; }

static void direct(void) {
  int fd = open("direct", O_RDWR | O_CREAT | O_DIRECT, 0600);
  char *page = aligned_alloc(4096, 4096);
  SHOW(write(fd, page, 100));
  SHOW(pwrite(fd, page, 512, 100));
  SHOW(pwrite(fd, page, 512, 512));
}

int main(int count, char **words) {
  if (count > 1) return direct(), 0;
  int fd = open("sparse", O_RDWR | O_CREAT, 0600);
  SHOW(ftruncate(fd, 100 * GB) ?: megabytes(fd));
  SHOW(lseek(fd, 0, SEEK_DATA));
  SHOW(lseek(fd, 7, SEEK_HOLE));
  SHOW(lseek(fd, -1, SEEK_DATA));
  memset(text, 'x', sizeof text);
  SHOW(pwrite(fd, text, sizeof text, 90 * GB) && !fsync(fd));
  SHOW(megabytes(fd));
  SHOW(lseek(fd, 0, SEEK_DATA));
  SHOW(lseek(fd, 90 * GB + 5, SEEK_DATA));
  SHOW(lseek(fd, 90 * GB, SEEK_HOLE));
  SHOW(lseek(fd, 91 * GB, SEEK_DATA));
  SHOW(lseek(fd, 100 * GB, SEEK_HOLE));

  char *map = mmap(NULL, 100 * GB, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
  SHOW(map[90 * GB]);
  SHOW(fallocate(fd, PUNCH, 90 * GB + 3, 512 << 10));
  SHOW(map[90 * GB + 2] + map[90 * GB + 3] + map[90 * GB + 8192]);
  TEXT(pread(fd, text, 10, 90 * GB));
  strcpy(map + 95 * GB, "stored");
  SHOW(msync(map, 100 * GB, MS_SYNC));
  TEXT(pread(fd, text, 10, 95 * GB));
  SHOW(munmap(map, 100 * GB) ?: unlink("sparse"));

  fd = open("reserved", O_RDWR | O_CREAT, 0600);
  SHOW(fallocate(fd, 0, 0, 4 << 20) ?: megabytes(fd));
  SHOW(fallocate(fd, FALLOC_FL_KEEP_SIZE, 2 << 20, 4 << 20) ?: megabytes(fd));
  SHOW(st.st_size);
  SHOW(write(fd, text, sizeof text) && !fsync(fd));
  SHOW(megabytes(fd));
  SHOW(fallocate(fd, PUNCH, 0, 2 << 20) ?: megabytes(fd));
  SHOW(lseek(fd, 0, SEEK_DATA));
  SHOW(ftruncate(fd, 3 << 20) ?: megabytes(fd));
}
