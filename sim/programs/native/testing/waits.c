#include "show.h"

#ifdef __aarch64__
#define RAW_TIME time(NULL)
#define COUNTER ({ unsigned long count; __asm__ volatile("mrs %0, cntvct_el0" : "=r"(count)); count; })
#else
#define RAW_TIME syscall(SYS_time, NULL)
#define COUNTER __builtin_ia32_rdtsc()
#endif
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/time.h>
#include <sys/timerfd.h>

static int epoll;

static int watch(int operation, int fd, int wanted) {
  return epoll_ctl(epoll, operation, fd, &(struct epoll_event){wanted, {.fd = fd}});
}

static int next(int ms) {
  struct epoll_event event = {0};
  epoll_wait(epoll, &event, 1, ms);
  return 1000 * event.data.fd + event.events;
}

static long micros(clockid_t clock) {
  struct timespec now;
  clock_gettime(clock, &now);
  return now.tv_sec * 1000000 + now.tv_nsec / 1000;
}

static void pipes(void) {
  int ends[2];
  signal(SIGPIPE, SIG_IGN);
  pipe2(ends, O_NONBLOCK);
  SHOW(read(ends[0], text, 1));
  SHOW(write(ends[0], text, 1));
  SHOW(write(ends[1], text, 99999));
  SHOW(events(ends[1]));
  SHOW(lseek(ends[0], 0, SEEK_SET));
  fd_set set = {0};
  FD_SET(ends[0], &set);
  FD_SET(ends[1], &set);
  SHOW(select(9, &set, NULL, NULL, NULL) + 10 * FD_ISSET(ends[1], &set));
  close(ends[0]);
  SHOW(events(ends[0]));
  SHOW(events(ends[1]));
  SHOW(write(ends[1], text, 1));
  SHOW(mkfifo("fifo", 0600) ?: open("fifo", O_WRONLY | O_NONBLOCK));
  CHILD(write(open("fifo", O_WRONLY), text, 300000));
  int fifo = open("fifo", O_RDONLY), total = 0;
  for (int count; (count = read(fifo, text, 7000)) > 0;) total += count;
  SHOW(total);
  SHOW(events(fifo));
}

static void interests(void) {
  int counter = eventfd(2, EFD_NONBLOCK);
  epoll = epoll_create1(0);
  SHOW(watch(EPOLL_CTL_MOD, counter, EPOLLIN));
  SHOW(watch(EPOLL_CTL_ADD, creat("file", 0600), EPOLLIN));
  SHOW(watch(EPOLL_CTL_ADD, counter, EPOLLIN) ?: watch(EPOLL_CTL_ADD, counter, EPOLLIN));
  SHOW(events(epoll));
  for (int i = 0; i < 3; i++) {
    watch(EPOLL_CTL_MOD, counter, EPOLLIN | (int[]){EPOLLET, EPOLLONESHOT, 0}[i]);
    SHOW(next(0));
    SHOW(next(0));
    SHOW(eventfd_write(counter, 1) ?: next(0));
  }
  int copy = dup(counter);
  SHOW(close(counter) ?: next(0));
  SHOW(close(copy) ?: next(1));
}

static void clocks(void) {
  long start = micros(CLOCK_MONOTONIC), count;
  int timer = timerfd_create(CLOCK_MONOTONIC, 0);
  timerfd_settime(timer, 0, &(struct itimerspec){.it_value = {0, 5000000}}, NULL);
  SHOW(watch(EPOLL_CTL_ADD, timer, EPOLLIN) ?: next(-1));
  SHOW(read(timer, &count, 8) == 8 ? count : 0);
  SHOW(micros(CLOCK_MONOTONIC) - start >= 5000);
  // Time passes for a thread that only reads the clock.
  while (micros(CLOCK_MONOTONIC) - start < 50000) continue;
  struct timeval now;
  gettimeofday(&now, NULL);
  SHOW(labs(now.tv_sec - time(NULL)) + labs(micros(CLOCK_REALTIME) / 1000000 - RAW_TIME) < 9);
  SHOW(nanosleep(&(struct timespec){0, -1}, NULL));
  SHOW(COUNTER > 0);
}

int main(void) {
  pipes();
  interests();
  clocks();
}
