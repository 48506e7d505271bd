// Prints the uptime and the monotonic time in s, and the ns between two readings of that clock and of the CPU time.
#include "show.h"

static long now(clockid_t clock) {
  struct timespec time;
  clock_gettime(clock, &time);
  return time.tv_sec * 1000000000 + time.tv_nsec;
}

static long step_of(clockid_t clock) {
  long before = now(clock);
  return now(clock) - before;
}

int main(void) {
  read(open("/proc/uptime", O_RDONLY), text, 64);
  dprintf(1, "%f %f ", atof(text), now(CLOCK_MONOTONIC) / 1e9);
  dprintf(1, "%ld %ld\n", step_of(CLOCK_MONOTONIC), step_of(CLOCK_THREAD_CPUTIME_ID));
  pause();
}
