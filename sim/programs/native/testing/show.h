// Each program in this folder runs on real Linux and in the simulation, and both must print the same.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static char text[1 << 20];
static struct stat st;

static long show(const char *call, long result) {
  if (result == -1) dprintf(1, "%s: %m\n", call);
  else dprintf(1, "%s = %ld\n", call, result);
  return result;
}

#define SHOW(...) show(#__VA_ARGS__, (long)(__VA_ARGS__))
// For a call that fills `text`.
#define TEXT(...) (memset(text, 0, 256), SHOW(__VA_ARGS__), dprintf(1, "  \"%.255s\"\n", text))
// Runs statements in a child, and gives its pid.
#define CHILD(...) ({ pid_t forked = fork(); if (forked == 0) { __VA_ARGS__; _exit(0); } forked; })

static int status_of(pid_t pid) {
  int status;
  return waitpid(pid, &status, 0) < 0 ? -1 : status & ~WCOREFLAG;
}

static int events(int fd) {
  struct pollfd asked = {fd, POLLIN | POLLOUT | POLLRDHUP};
  poll(&asked, 1, 0);
  return asked.revents;
}

static void await(int fd, int wanted) { poll(&(struct pollfd){fd, wanted}, 1, -1); }
