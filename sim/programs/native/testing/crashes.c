/* Works for 3 s, and then does what its argument says. Only some of that is a crash. */
#include <assert.h>
#include <fcntl.h>
#include <setjmp.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

static volatile char *page;
static sigjmp_buf resume;

static void unprotect(int signal) { mprotect((void *)page, 4096, PROT_WRITE); }
static void jump(int signal) { siglongjmp(resume, 1); }
static void leave(int signal) { _exit(2); }
static void raise_again(int number) { signal(number, SIG_DFL), raise(number); }

int main(int count, char **arguments) {
#define IS(mode) !strcmp(arguments[1], mode)
  page = mmap(0, 4096, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  int file = open("data", O_WRONLY | O_CREAT, 0644), status;
  fputs("ready\n", stderr);
  sleep(3);
  if (IS("asserts")) assert(count == 0);
  if (IS("worker") && !fork()) *page = 1;
  if (IS("reports")) signal(SIGSEGV, raise_again), *page = 1;
  if (IS("exits")) signal(SIGABRT, leave), abort();
  if (IS("handles")) signal(SIGSEGV, unprotect), *page = 1, exit(1);
  if (IS("jumps")) {
    signal(SIGSEGV, jump);
    if (!sigsetjmp(resume, 1)) *page = 1;
    sleep(2), exit(1);
  }
  if (IS("watchdog")) {
    signal(SIGABRT, raise_again);
    int child = fork();
    if (!child) pause();
    kill(child, SIGABRT), wait(&status), raise(WTERMSIG(status));
  }
  for (;; sleep(1)) {
    if (write(file, "x", 1) == 1 && !fsync(file)) continue;
    if (IS("gives-up")) abort();
    if (IS("stumbles")) *page = 1;
  }
}
