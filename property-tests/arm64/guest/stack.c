// Makes a call that Orrery refuses, from below several frames of libc. The warning must name the line.
#include <stdlib.h>
#include <unistd.h>

int main(void) {
  qsort((char[]){2, 1}, 2, 1, (int (*)(const void *, const void *))chroot);
  return 0;
}
