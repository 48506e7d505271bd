// Prints what would differ from run to run on a real CPU, before and after an exec.
#include <stdio.h>
#include <sys/auxv.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

__attribute__((noinline)) static unsigned long saved_return_address(void) {
  getpid();
  return ((unsigned long *)__builtin_frame_address(0))[1];
}

int main(int count, char **words) {
  unsigned long counter, frequency;
  struct timespec exact;
  struct timeval coarse;
  __asm__ volatile("mrs %0, cntvct_el0; mrs %1, cntfrq_el0" : "=r"(counter), "=r"(frequency));
  clock_gettime(CLOCK_REALTIME, &exact);
  gettimeofday(&coarse, NULL);
  long apart = (coarse.tv_sec - exact.tv_sec) * 1000000 + coarse.tv_usec - exact.tv_nsec / 1000;
  dprintf(1, "counter %lu at %lu Hz, readings %ld us apart, ", counter, frequency, apart);
  dprintf(1, "return address %lx, stack %p, ", saved_return_address(), &counter);
  dprintf(1, "random features %lu\n", (getauxval(AT_HWCAP) & HWCAP_CPUID) | (getauxval(AT_HWCAP2) & HWCAP2_RNG));
  if (count == 1) execl(words[0], words[0], "again", NULL);
}
