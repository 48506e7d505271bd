// Times and names of files, which must come back exactly.
#include "show.h"
#include <dirent.h>
#include <sys/time.h>

static void set_times(long seconds, long fraction) {
  struct timespec times[] = {{0, UTIME_OMIT}, {seconds, fraction}};
  if (SHOW(utimensat(AT_FDCWD, "file", times, 0)) < 0) return;
  stat("file", &st);
  dprintf(1, "%ld.%09ld\n", st.st_mtim.tv_sec, st.st_mtim.tv_nsec);
}

int main(void) {
  int file = open("file", O_RDWR | O_CREAT, 0644);
  set_times(4, 5006000);
  set_times(1700000000, 123456789);
  set_times(-2, 1);
  set_times(1, 1000000000);
  SHOW(write(file, "x", 1) < 0 ?: fstat(file, &st) ?: st.st_mtime > 1000000);

  SHOW(symlink("file/", "slashed") ?: symlink("missing/", "dangling"));
  SHOW(stat("slashed", &st));
  SHOW(open("slashed", O_RDONLY));
  SHOW(open("dangling", O_WRONLY | O_CREAT, 0644));

  SHOW(mkdir("names", 0755) ?: chdir("names"));
  SHOW(close(creat("caf\xe9-\xc3\xa9", 0644)));
  SHOW(access("caf\xff-\xc3\xa9", F_OK));
  DIR *folder = opendir(".");
  for (struct dirent *entry; (entry = readdir(folder));)
    if (entry->d_name[0] != '.') SHOW(strcmp(entry->d_name, "caf\xe9-\xc3\xa9"));
  SHOW(symlink("\xfe\xfd", "link") ?: readlink("link", text, 99) * 1000 + (unsigned char)text[1]);
  SHOW(mkdir("\x80", 0755) ?: chdir("\x80"));
  SHOW((unsigned char)strrchr(getcwd(text, 4096), '/')[1]);
  SHOW(fcntl(file, F_DUPFD, 0x7fffffff));
}
