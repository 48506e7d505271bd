#include "show.h"
#include <dirent.h>
#include <sys/file.h>
#include <sys/inotify.h>
#include <sys/resource.h>
#include <sys/sendfile.h>
#include <sys/uio.h>

static void contents(void) {
  int fd = SHOW(open("a", O_RDWR | O_CREAT | O_EXCL, 0666));
  SHOW(open("a", O_RDWR | O_CREAT | O_EXCL, 0666));
  SHOW(writev(fd, (struct iovec[]){{"hello ", 6}, {"world", 5}}, 2));
  SHOW(lseek(dup(fd), -5, SEEK_END));
  TEXT(read(fd, text, 99));
  SHOW(lseek(fd, -99, SEEK_CUR));
  SHOW(write(fd, (void *)8, 1));
  SHOW(fcntl(fd, F_SETFL, O_APPEND));
  SHOW(fcntl(fd, F_GETFL));
  SHOW(pwrite(fd, "!", 1, 0));
  TEXT(preadv(fd, (struct iovec[]){{text + 6, 6}, {text, 6}}, 2, 0));
  SHOW(write(open("a", O_RDONLY), "x", 1));
  SHOW(read(open("a", O_WRONLY), text, 1));
  SHOW(ftruncate(open("a", O_RDONLY), 1));
  SHOW(posix_fallocate(fd, 0, 5000) ?: fstat(fd, &st) ?: st.st_size);
  SHOW(truncate("a", 4) ?: fsync(fd) ?: fdatasync(fd));
  int copy = open("b", O_RDWR | O_CREAT | O_SYNC, 0600);
  SHOW(sendfile(copy, fd, &(off_t){1}, 99));
  SHOW(unlink("b") ?: fstat(copy, &st) ?: st.st_nlink);
  SHOW(dup2(copy, 40));
  TEXT(read(open("/dev/fd/40", O_RDONLY), text, 99));
  SHOW(fcntl(fcntl(fd, F_DUPFD_CLOEXEC, 40), F_GETFD));
  SHOW(close(99));
  SHOW(isatty(fd));
  status_of(CHILD(setrlimit(RLIMIT_NOFILE, &(struct rlimit){4, 4}); SHOW(dup(0))));
}

static void names(void) {
  SHOW(mkdir("d/", 0777) ?: mkdir("d/e", 0700) ?: symlink("d/e", "l") ?: link("a", "l/f"));
  SHOW(stat("l/../e/f", &st) ?: st.st_nlink);
  SHOW(lstat("l", &st) ?: st.st_mode);
  SHOW(open("l", O_NOFOLLOW));
  SHOW(open("a/", O_RDONLY));
  SHOW(open("d", O_WRONLY));
  SHOW(open("missing/x", O_CREAT, 0600));
  SHOW(symlink("loop", "loop") ?: open("loop", O_RDONLY));
  SHOW(rmdir("d"));
  SHOW(rmdir("d/."));
  SHOW(unlink("d"));
  SHOW(rename("d", "d/e/g"));
  SHOW(rename("a", "/dev/shm/a"));
  SHOW(renameat2(AT_FDCWD, "a", AT_FDCWD, "l", RENAME_NOREPLACE));
  SHOW(renameat2(AT_FDCWD, "loop", AT_FDCWD, "l", RENAME_EXCHANGE));
  TEXT(readlink("loop", text, 99));
  // An open folder and the working directory follow a rename.
  int top = open(".", O_PATH), inner = open("d/e", O_DIRECTORY);
  SHOW(chdir("d") ?: renameat(top, "d", top, "moved"));
  TEXT(read(openat(inner, "f", O_RDONLY), text, 99));
  SHOW(strcmp(strrchr(getcwd(text, 999), '/'), "/moved"));
  SHOW(fchdir(top));
  struct dirent **list;
  for (int n = scandir(".", &list, NULL, alphasort); n--;) show(list[n]->d_name, list[n]->d_type);
}

static void attributes(void) {
  SHOW(chmod("a", 0400) ?: open("a", O_WRONLY));
  SHOW(access("a", X_OK));
  SHOW(chmod("moved", 0500) ?: mkdir("moved/x", 0700));
  SHOW(chmod("moved", 0600) ?: stat("moved/e", &st));
  SHOW(chmod("moved", 0700) ?: chmod("a", 0600) ?: chown("a", 0, 0));
  SHOW(utimensat(AT_FDCWD, "a", (struct timespec[]){{0, UTIME_OMIT}, {77, 5000000}}, 0));
  SHOW(stat("a", &st) ?: st.st_mtim.tv_sec + st.st_mtim.tv_nsec);
  struct stat shm;
  SHOW(stat("/dev/shm", &shm) ?: shm.st_dev == st.st_dev);
  SHOW(stat("/dev/null", &st) ?: st.st_rdev);
}

static void locks(void) {
  int fd = open("a", O_RDWR), other = open("a", O_RDWR);
  SHOW(flock(fd, LOCK_SH) ?: flock(other, LOCK_EX | LOCK_NB));
  SHOW(fcntl(fd, F_SETLK, &(struct flock){F_WRLCK, SEEK_SET, 0, 30}));
  SHOW(fcntl(fd, F_SETLK, &(struct flock){F_UNLCK, SEEK_SET, 10, 10}));
  struct flock asked = {F_RDLCK, SEEK_SET, 15, 0};
  status_of(CHILD(SHOW(fcntl(fd, F_SETLK, &asked)); SHOW(fcntl(fd, F_GETLK, &asked) ?: asked.l_start)));
  pid_t waiter = CHILD(SHOW(fcntl(fd, F_SETLKW, &asked)));
  usleep(1000);
  close(other);
  status_of(waiter);
}

static void watches(void) {
  int fd = inotify_init();
  SHOW(inotify_add_watch(fd, "moved", IN_CREATE | IN_MODIFY | IN_CLOSE_WRITE | IN_MOVE | IN_DELETE));
  int file = creat("moved/x", 0600);
  write(file, "x", 1);
  close(file);
  rename("moved/x", "moved/y");
  unlink("moved/y");
  for (int size = read(fd, text, 999), at = 0; at < size;) {
    struct inotify_event *event = (void *)(text + at);
    show(event->name, event->mask);
    at += sizeof *event + event->len;
  }
}

int main(void) {
  umask(022);
  contents();
  names();
  attributes();
  locks();
  watches();
}
