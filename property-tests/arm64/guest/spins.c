// Waits for another thread in two loops without a call. With an argument, it only prints where the second one is.
#include <pthread.h>
#include <stdio.h>
#include <unistd.h>

static volatile int stage;
extern char plain_loop[];

static void *advance(void *_) {
  for (;; stage++) usleep(20000);
}

int main(int count, char **words) {
  pthread_t thread;
  if (count > 1) return printf("%p", plain_loop) < 0;
  pthread_create(&thread, NULL, advance, NULL);
  while (stage < 1) __asm__ volatile("isb");
  while (stage < 2) __asm__ volatile(".global plain_loop\nplain_loop: nop");
  puts("both loops have ended");
}
