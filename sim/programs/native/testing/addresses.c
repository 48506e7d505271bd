// Prints an address of each kind that ASLR changes, and uses the parts of memory that Orrery has to move.
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <unistd.h>

static char zeros[3 << 20];

static void *show(void *what) {
  printf("%s: %p, returns to %p\n", (char *)what, &what, __builtin_return_address(0));
  return NULL;
}

static void handle(int _) { printf("handler: returns to %p\n", __builtin_return_address(0)); }

static int descend(int megabytes) {
  volatile char room[1 << 20];
  for (int at = sizeof room - 1; at >= 0; at -= 4096) room[at] = 1;
  return megabytes == 1 ? 1 : descend(megabytes - 1) + room[sizeof room - 1];
}

int main(int count, char **words) {
  pthread_t thread;
  char *heap = sbrk(1 << 20), line[512];
  if (heap == (char *)-1 || descend(6) != 6 || zeros[sizeof zeros - 1] != 0) return 1;
  if (count != 2 || strcmp(words[1], "word") || !getenv("PATH")) return 2;
  if (!strstr((char *)getauxval(AT_EXECFN), strrchr(words[0], '/'))) return 3;
  printf("code %p, heap %p, mapped %p, word %p\n", main, heap, malloc(1 << 20), words[1]);
  printf("on %s, random %#lx, loader %#lx\n", (char *)getauxval(AT_PLATFORM), getauxval(AT_RANDOM), getauxval(AT_BASE));
  show("stack");
  pthread_create(&thread, NULL, show, "thread");
  pthread_join(thread, NULL);
  signal(SIGUSR1, handle);
  raise(SIGUSR1);
  for (FILE *maps = fopen("/proc/self/maps", "r"); fgets(line, sizeof line, maps);) fputs(line, stdout);
  return 0;
}
