#include "show.h"
#include <sched.h>
#include <sys/resource.h>

static void *own_priority(void *_) {
  SHOW(getpriority(PRIO_PROCESS, 0));
  return (void *)SHOW(setpriority(PRIO_PROCESS, 0, 99) ?: getpriority(PRIO_PROCESS, 0));
}

int main(void) {
  struct sched_param none = {0}, one = {1};
  cpu_set_t cpus = {0};
  pthread_t thread;
  SHOW(setpriority(PRIO_PROCESS, 0, 15) ?: getpriority(PRIO_PROCESS, getpid()));
  pthread_create(&thread, NULL, own_priority, NULL);
  pthread_join(thread, NULL);
  SHOW(getpriority(PRIO_PROCESS, 0));
  SHOW(status_of(CHILD(_exit(getpriority(PRIO_PROCESS, 0)))));
  SHOW(getpriority(7, 0));
  SHOW(setpriority(PRIO_PROCESS, 0x3fffffff, 19));

  SHOW(sched_get_priority_max(SCHED_FIFO));
  SHOW(sched_get_priority_min(SCHED_OTHER));
  SHOW(sched_get_priority_min(-23));
  SHOW(sched_getscheduler(-1));
  SHOW(sched_setscheduler(0, SCHED_BATCH, &one));
  SHOW(sched_setscheduler(0, SCHED_BATCH, &none) ?: sched_getscheduler(0));
  SHOW(sched_getparam(0, &one) ?: one.sched_priority);
  SHOW(sched_setaffinity(0, sizeof cpus, &cpus));
  SHOW(sched_getaffinity(-1, sizeof cpus, &cpus));
  SHOW(sched_getaffinity(0, sizeof cpus, &cpus) ?: sched_setaffinity(0, sizeof cpus, &cpus));

  SHOW(setpgid(0, -1));
  SHOW(status_of(CHILD(SHOW(setpgid(getppid(), 0)); SHOW(setpgid(0, 0x3fffffff)))));
  SHOW(syscall(SYS_tgkill, getpid() + 1, gettid(), 0));
  struct rusage usage;
  usleep(1000);
  SHOW(getrusage(RUSAGE_SELF, &usage) ?: usage.ru_maxrss > 0);
  signal(SIGPIPE, SIG_DFL);
  signal(SIGUSR1, SIG_IGN);
  SHOW(system("grep -c 'SigIgn:.*200$' /proc/self/status"));
  SHOW(setrlimit(RLIMIT_NPROC, &(struct rlimit){0, 0}) ?: fork());
}
