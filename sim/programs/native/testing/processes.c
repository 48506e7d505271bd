#include "show.h"
#include <spawn.h>
#include <sys/prctl.h>

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t changed = PTHREAD_COND_INITIALIZER;
static volatile long turn;

static void *take_turn(void *own) {
  pthread_mutex_lock(&mutex);
  while (turn != (long)own) pthread_cond_wait(&changed, &mutex);
  SHOW(turn++);
  pthread_cond_broadcast(&changed);
  pthread_mutex_unlock(&mutex);
  return NULL;
}

static void *sleep_for_ever(void *_) { for (;;) pause(); }
static void *replace(void *_) { return (void *)SHOW(execl("/bin/sh", "sh", "-c", "exit 5", NULL)); }
static void *outlive(void *_) { usleep(1000); exit(6); }

static pthread_t start(void *(*run)(void *), long argument) {
  pthread_t thread;
  pthread_create(&thread, NULL, run, (void *)argument);
  return thread;
}

int main(void) {
  for (int i = 3; i >= 0; i--) start(take_turn, i);
  while (turn < 4) sched_yield();
  pthread_mutex_lock(&mutex);
  SHOW(pthread_cond_timedwait(&changed, &mutex, &(struct timespec){time(NULL)}));
  pthread_t sleeper = start(sleep_for_ever, 0);
  usleep(1000);
  TEXT(pthread_getname_np(sleeper, text, 16));
  SHOW(pthread_cancel(sleeper) ?: pthread_join(sleeper, NULL));
  SHOW(status_of(CHILD(start(replace, 0); pause())));
  SHOW(status_of(CHILD(start(outlive, 0); pthread_exit(NULL))));

  pid_t child = CHILD(pause());
  SHOW(waitpid(child, NULL, WNOHANG));
  SHOW(setpgid(child, 0) ?: kill(-child, SIGTERM));
  siginfo_t info;
  SHOW(waitid(P_PID, child, &info, WEXITED | WNOWAIT) ?: 100 * info.si_code + info.si_status);
  SHOW(status_of(child));
  SHOW(wait(NULL));
  SHOW(posix_spawn(&child, "missing", NULL, NULL, (char *[]){"missing", NULL}, environ));
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  status_of(CHILD(CHILD(usleep(1000); _exit(7))));
  SHOW(status_of(-1));

  // Files that the simulation has written run too.
  SHOW(system("printf '#!/bin/sh -e\\necho $0 $1 | tr a-z A-Z' >script; cp /bin/echo echo; ./echo copied"));
  SHOW(execl("./script", "script", NULL));
  SHOW(system("chmod +x script; ./script word"));
  dup2(1, 8);
  dup3(1, 9, O_CLOEXEC);
  SHOW(system("test -e /dev/fd/8 && ! test -e /dev/fd/9"));
}
