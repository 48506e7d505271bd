// Two processes that share only a folder, which each may know by another path. The first one holds things, and the second prints.
#include "show.h"
#include <semaphore.h>
#include <stddef.h>
#include <sys/file.h>
#include <sys/inotify.h>
#include <sys/shm.h>
#include <sys/socket.h>
#include <sys/un.h>

struct shared {
  sem_t posted;
  pthread_mutex_t mutex;
  char text[16];
};

static struct sockaddr_un named = {AF_UNIX, "socket"}, abstract = {AF_UNIX, "\0neighbours"};
static struct flock range = {F_WRLCK, SEEK_SET, 2, 3};

static struct shared *map(void) {
  int fd = open("mapped", O_RDWR | O_CREAT, 0666);
  ftruncate(fd, 4096);
  return mmap(0, 4096, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
}

static int listen_at(struct sockaddr_un *address) {
  int fd = socket(AF_UNIX, SOCK_STREAM, 0);
  bind(fd, address, sizeof *address);
  listen(fd, 5);
  return fd;
}

static int dial(struct sockaddr_un *address) {
  int fd = socket(AF_UNIX, SOCK_STREAM, 0);
  return connect(fd, address, sizeof *address) < 0 ? -1 : fd;
}

// Sends a descriptor, or receives one if it is -1.
static int pass(int peer, int fd) {
  char control[CMSG_SPACE(sizeof fd)];
  struct msghdr message = {0, 0, &(struct iovec){text, 1}, 1, control, sizeof control};
  struct cmsghdr *header = CMSG_FIRSTHDR(&message);
  *header = (struct cmsghdr){CMSG_LEN(sizeof fd), SOL_SOCKET, SCM_RIGHTS};
  *(int *)CMSG_DATA(header) = fd;
  fd < 0 ? recvmsg(peer, &message, 0) : sendmsg(peer, &message, 0);
  return *(int *)CMSG_DATA(header);
}

static void hold(void) {
  struct shared *shared = map();
  pthread_mutexattr_t kind;
  pthread_mutexattr_init(&kind);
  pthread_mutexattr_setpshared(&kind, PTHREAD_PROCESS_SHARED);
  pthread_mutexattr_setrobust(&kind, PTHREAD_MUTEX_ROBUST);
  pthread_mutex_init(&shared->mutex, &kind);
  pthread_mutex_lock(&shared->mutex);
  sem_init(&shared->posted, 1, 0);
  flock(open("flock", O_RDWR | O_CREAT, 0666), LOCK_EX);
  fcntl(open("range", O_RDWR | O_CREAT, 0666), F_SETLK, &range);
  mkfifo("fifo", 0666);
  int peer = accept(listen_at(&named), 0, 0);
  write(peer, "hello", 5);
  write(open("fifo", O_WRONLY), "piped", 5);
  read(peer, text, 1);
  usleep(50000);
  int made = open("made", O_RDWR | O_CREAT, 0666);
  usleep(50000);
  strcpy(shared->text, "stored");
  sem_post(&shared->posted);
  pass(peer, made);
  for (;;) pause();
}

static void watch(void) {
  int peer;
  while ((peer = dial(&named)) < 0) usleep(10000);
  TEXT(read(peer, text, 9));
  int locked = open("flock", O_RDWR), ranged = open("range", O_RDWR);
  SHOW(flock(locked, LOCK_SH | LOCK_NB));
  SHOW(fcntl(ranged, F_SETLK, &range));
  int fifo = open("fifo", O_RDONLY);
  TEXT(read(fifo, text, 9));
  struct shared *shared = map();
  int watcher = inotify_init();
  inotify_add_watch(watcher, ".", IN_CREATE);
  write(peer, "!", 1);
  SHOW(read(watcher, text, 99));
  dprintf(1, "%s\n", ((struct inotify_event *)text)->name);
  SHOW(sem_wait(&shared->posted));
  dprintf(1, "%s\n", shared->text);
  int passed = pass(peer, -1);
  dprintf(1, "waiting\n");
  // The first process is killed now.
  SHOW(flock(locked, LOCK_EX));
  SHOW(fcntl(ranged, F_SETLKW, &range));
  SHOW(pthread_mutex_lock(&shared->mutex) == EOWNERDEAD);
  SHOW(read(peer, text, 9));
  SHOW(read(fifo, text, 9));
  usleep(50000);
  SHOW(dial(&named));
  SHOW(write(passed, "late", 4));
  TEXT(pread(passed, text, 9, 0));
  strcpy(shared->text, "again");
  TEXT(pread(open("mapped", O_RDONLY), text, 9, offsetof(struct shared, text)));
}

static void offer(void) {
  listen_at(&abstract);
  shmget(7, 4096, IPC_CREAT | 0666);
  shm_open("/memory", O_RDWR | O_CREAT, 0666);
  sleep(3);
}

static void look(void) {
  sleep(1);
  dprintf(1, "abstract %d, System V %d, POSIX %d\n", dial(&abstract) >= 0, shmget(7, 0, 0) >= 0, shm_open("/memory", O_RDWR, 0) >= 0);
}

static long now_ms(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

// Both wake each other without a pause, until some time has passed.
static void bounce(int peer) {
  for (long end = now_ms() + 100; now_ms() < end;)
    for (int i = 0; i < 1000; i++)
      if (write(peer, "!", 1) < 1 || read(peer, text, 1) < 1) break;
  dprintf(1, "time passes\n");
}

int main(int count, char **words) {
  signal(SIGPIPE, SIG_IGN);
  chdir(words[2]);
  if (!strcmp(words[1], "hold")) hold();
  if (!strcmp(words[1], "watch")) watch();
  if (!strcmp(words[1], "offer")) offer();
  if (!strcmp(words[1], "look")) look();
  if (!strcmp(words[1], "ping")) bounce(accept(listen_at(&named), 0, 0));
  if (!strcmp(words[1], "pong")) {
    int peer;
    while ((peer = dial(&named)) < 0) sleep(1);
    bounce(peer);
  }
}
