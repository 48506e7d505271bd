// Does what its argument names. Never run it outside the simulation.
#include "show.h"

#ifdef __aarch64__
#define PAUSE "isb"
#define DRAW "mrs %0, s3_3_c2_c4_0"
#else
#define PAUSE "pause"
#define DRAW "rdrand %0"
#endif

static volatile int ready;

static void *later(void *_) {
  sleep(1);
  ready = 1;
  return NULL;
}

int main(int count, char **words) {
  pthread_t thread;
  static char zeros[1 << 24];
#define WHEN(name) if (strcmp(words[1], name) == 0)
  WHEN("allocates") for (;;) memset(malloc(1 << 26), 1, 1 << 26);
  WHEN("forks") for (;;) fork();
  WHEN("grows") for (int file = creat("huge", 0600);;) write(file, zeros, sizeof zeros);
  WHEN("spins") {
    for (pthread_create(&thread, NULL, later, NULL); !ready;) continue;
    for (;; sleep(1)) write(1, "say ready\n", 10);
  }
  // More loops than the CPU has breakpoints, as in MySQL.
#define AWAIT for (ready = 0, pthread_create(&thread, NULL, later, NULL); ready != 1;) __asm__ volatile(PAUSE);
  WHEN("pauses") {
    AWAIT AWAIT AWAIT AWAIT AWAIT AWAIT
    // No run gets here, so only its likeness leads to this loop.
    if (count > 9) AWAIT
    for (;; sleep(1)) write(1, "say ready\n", 10);
  }
  WHEN("reads") {
    time_t start = time(NULL);
    for (int i = 0, fd = open("/dev/zero", O_RDONLY); i < 70000; i++) read(fd, text, 1);
    SHOW(time(NULL) - start < 3);
  }
  WHEN("mounts") SHOW(syscall(SYS_mount, 0, 0, 0, 0, 0));
  WHEN("draws") {
    long number;
    __asm__ volatile(DRAW : "=r"(number));
    write(open("/dev/null", O_WRONLY), &number, 8);
    pause();
  }
}
