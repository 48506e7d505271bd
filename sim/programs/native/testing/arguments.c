// Invalid arguments, which the table of calls must reject as Linux does.
#include "show.h"
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/file.h>
#include <sys/inotify.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/timerfd.h>

#define UNKNOWN 0x100000

int main(void) {
  int file = open("file", O_RDWR | O_CREAT, 0644), path = open("file", O_PATH), ends[2];
  int readable = open("file", O_RDONLY), writable = open("file", O_WRONLY);
  char *page = mmap(0, 4096, PROT_READ, MAP_SHARED, file, 0);
  sigset_t set = {0};

  SHOW(read(99, text, 1));
  SHOW(read(writable, text, 1));
  SHOW(write(readable, "x", 1));
  SHOW(fsync(99));
  SHOW(syncfs(99));
  SHOW(fchmod(AT_FDCWD, 0600));
  SHOW(listen(file, 1));
  SHOW(timerfd_gettime(file, (void *)text));
  SHOW(fcntl(99, F_GETFL));

  SHOW(fstat(path, &st));
  SHOW(fchmod(path, 0600));
  SHOW(fsync(path));
  SHOW(flock(path, LOCK_EX));
  SHOW(lseek(path, 0, SEEK_SET));
  SHOW(ftruncate(path, 0));
  SHOW(mmap(0, 4096, PROT_READ, MAP_SHARED, path, 0));

  SHOW(open((char *)8, O_RDONLY));
  SHOW(openat(99, "file", O_RDONLY));
  SHOW(close(openat(99, "/", O_RDONLY)));

  SHOW(msync(page, 4096, UNKNOWN));
  SHOW(msync(page, 4096, MS_SYNC | MS_ASYNC));
  SHOW(epoll_create1(UNKNOWN));
  SHOW(syscall(SYS_epoll_ctl, epoll_create1(0), 9, 0, text));
  SHOW(eventfd(0, UNKNOWN));
  SHOW(dup3(file, 50, O_NONBLOCK));
  SHOW(pipe2(ends, UNKNOWN));
  SHOW(inotify_init1(UNKNOWN));
  SHOW(timerfd_create(CLOCK_MONOTONIC, UNKNOWN));
  SHOW(timerfd_create(99, 0));
  SHOW(signalfd(-1, &set, UNKNOWN));
  SHOW(socket(AF_INET, SOCK_STREAM | UNKNOWN, 0));
  SHOW(memfd_create("name", UNKNOWN));
  SHOW(syscall(SYS_getrandom, text, 1, UNKNOWN));
  SHOW(unlinkat(AT_FDCWD, "file", UNKNOWN));
  SHOW(fstatat(AT_FDCWD, "file", &st, UNKNOWN));
  SHOW(linkat(AT_FDCWD, "file", AT_FDCWD, "link", UNKNOWN));
  SHOW(renameat2(AT_FDCWD, "file", AT_FDCWD, "file", RENAME_NOREPLACE | RENAME_EXCHANGE));
  SHOW(access("file", 8));
  SHOW(lseek(file, 0, 9));
  SHOW(close_range(9, 8, 0));
  SHOW(waitpid(-1, 0, UNKNOWN));
  SHOW(waitid(P_ALL, 0, (void *)text, WNOHANG));
  SHOW(kill(getpid(), 65));
  SHOW(syscall(SYS_rt_sigprocmask, SIG_BLOCK, &set, 0, 4));
  SHOW(setitimer(-1, (void *)text, 0));
  SHOW(getrusage(7, (void *)text));
  SHOW(clock_getres(99, 0));
  return 0;
}
