#include "show.h"
#include <sys/socket.h>

int main(void) {
  int from = open("from", O_RDWR | O_CREAT, 0644), to = open("to", O_RDWR | O_CREAT, 0644);
  int ends[2], pair[2];
  off_t in = 2, out = 4;
  write(from, "0123456789", 10);
  SHOW(copy_file_range(from, NULL, to, NULL, 5, 0));
  SHOW(copy_file_range(from, &in, to, NULL, 3, 0) * 100 + in);
  SHOW(copy_file_range(from, &in, to, &out, 99, 0) * 100 + out);
  SHOW(lseek(to, 0, SEEK_CUR));
  TEXT(pread(to, text, 3, 0));
  in = 0, out = 2;
  SHOW(copy_file_range(from, &in, from, &out, 5, 0));

  pipe(ends);
  socketpair(AF_UNIX, SOCK_STREAM, 0, pair);
  SHOW(copy_file_range(ends[0], NULL, to, NULL, 5, 0));
  SHOW(splice(from, NULL, to, NULL, 5, 0));
  SHOW(splice(ends[0], &in, to, NULL, 5, 0));
  SHOW(splice(ends[0], NULL, to, NULL, 5, SPLICE_F_NONBLOCK));
  SHOW(splice(from, &in, ends[1], NULL, 6, 0) * 100 + in);
  SHOW(splice(ends[0], NULL, to, &out, 2, 0) * 100 + out);
  SHOW(splice(ends[0], NULL, pair[0], NULL, 99, 0));
  SHOW(splice(pair[1], NULL, ends[1], NULL, 3, 0));
  TEXT(read(ends[0], text, 99));
  TEXT(read(pair[1], text, 99));
  // This one must wait for the socket.
  pid_t child = CHILD(usleep(1000); write(pair[0], "late", 4));
  SHOW(splice(pair[1], NULL, ends[1], NULL, 99, 0));
  status_of(child);

  SHOW(fcntl(ends[0], F_SETPIPE_SZ, 5000));
  SHOW(fcntl(ends[1], F_GETPIPE_SZ));
  SHOW(fcntl(ends[1], F_SETPIPE_SZ, 2 << 20));
  close(ends[1]);
  SHOW(splice(ends[0], NULL, to, NULL, 99, 0));
  SHOW(splice(ends[0], NULL, to, NULL, 99, 0));
  TEXT(pread(to, text, 99, 0));
}
