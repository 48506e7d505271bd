// Treats the device for assertions as SDKs treat their file, and reports a false Always in two pieces. Exits with the number of a step that fails.
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

int main(void) {
  const char *path = getenv("ANTITHESIS_SDK_LOCAL_OUTPUT");
  FILE *file = fopen(path, "w");
  if (file == NULL) return 1;
  int fd = fileno(file);
  if (fchmod(fd, 0644) || chmod(path, 0644) || futimens(fd, NULL)) return 2;
  if (ftruncate(fd, 0) || truncate(path, 0) || lseek(fd, 0, SEEK_END)) return 3;
  fputs("{\"antithesis_assert\": {\"hit\": true, \"condition\": false, ", file);
  if (fflush(file) || fsync(fd) || fdatasync(fd)) return 4;
  fputs("\"assert_type\": \"always\", \"message\": \"holds\"}}\n", file);
  return fclose(file) ? 5 : 0;
}
