#include "show.h"
#include <setjmp.h>
#include <sys/signalfd.h>
#include <sys/time.h>

static int ends[2];
static sigjmp_buf back;

static long blocked(void) {
  sigset_t set;
  sigprocmask(SIG_BLOCK, NULL, &set);
  return *(long *)&set;
}

static void tell(int signal, siginfo_t *info, void *context) {
  dprintf(1, "signal %d, code %d, blocked %lx\n", signal, info->si_code, blocked());
  if (info->si_code == SI_QUEUE || info->si_code == SI_TIMER) SHOW(info->si_value.sival_int);
  if (signal != SIGSEGV) return;
  SHOW(info->si_addr);
  SHOW((char *)&signal > text && (char *)&signal < text + sizeof text);
  siglongjmp(back, 1);
}

static void on(int signal, int flags) {
  sigaction(signal, &(struct sigaction){.sa_sigaction = tell, .sa_flags = SA_SIGINFO | flags}, NULL);
}

static void nothing(int signal) {}

static void restarts(int flags) {
  pipe(ends);
  sigaction(SIGALRM, &(struct sigaction){.sa_handler = nothing, .sa_flags = flags}, NULL);
  ualarm(2000, 2000);
  if (flags) CHILD(usleep(20000); write(ends[1], "x", 1));
  SHOW(read(ends[0], text, 1));
  SHOW(poll(NULL, 0, -1));
  ualarm(0, 0);
}

int main(void) {
  sigset_t some = {0}, none = {0}, pending;
  sigaddset(&some, SIGUSR1);
  sigaddset(&some, SIGRTMIN);
  on(SIGUSR1, 0);
  on(SIGRTMIN, 0);
  SHOW(raise(SIGUSR1));
  sigprocmask(SIG_BLOCK, &some, NULL);
  for (int i = 0; i < 2; i++) kill(getpid(), SIGUSR1) ?: sigqueue(getpid(), SIGRTMIN, (union sigval){i});
  SHOW(sigpending(&pending) ?: *(long *)&pending);
  SHOW(sigprocmask(SIG_UNBLOCK, &some, NULL));
  sigprocmask(SIG_BLOCK, &some, NULL);
  SHOW(raise(SIGUSR1) ?: ppoll(NULL, 0, NULL, &none));
  SHOW(blocked());
  SHOW(raise(SIGUSR1) ?: sigwaitinfo(&some, NULL));
  SHOW(sigtimedwait(&some, NULL, &(struct timespec){0, 1000}));
  struct signalfd_siginfo taken;
  int fd = signalfd(-1, &some, 0);
  SHOW(kill(getpid(), SIGUSR1) ?: events(fd));
  SHOW(read(fd, &taken, sizeof taken) && taken.ssi_pid == getpid());

  timer_t timer;
  timer_create(CLOCK_REALTIME, &(struct sigevent){{7}, SIGRTMIN}, &timer);
  timer_settime(timer, 0, &(struct itimerspec){.it_value = {0, 1000000}}, NULL);
  SHOW(sigsuspend(&none));
  SHOW(alarm(99) ?: alarm(0) > 90);
  restarts(0);
  restarts(SA_RESTART);

  on(SIGIO, 0);
  SHOW(ioctl(ends[0], FIOASYNC, &(int){1}) ?: fcntl(ends[0], F_SETOWN, getpid()) ?: write(ends[1], "x", 1));
  close(ends[0]);
  SHOW(status_of(CHILD(on(SIGUSR2, SA_RESETHAND | SA_NODEFER); raise(SIGUSR2); raise(SIGUSR2))));
  SHOW(status_of(CHILD(signal(SIGPIPE, SIG_DFL); pipe(ends); close(ends[0]); write(ends[1], "x", 1))));
  SHOW(status_of(CHILD(abort())));
  SHOW(status_of(CHILD(*(volatile int *)16 = 1)));
  sigaltstack(&(stack_t){text, 0, sizeof text}, NULL);
  on(SIGSEGV, SA_ONSTACK);
  if (sigsetjmp(back, 1) == 0) *(volatile int *)16 = 1;
  SHOW(blocked());
}
