// Finds its own sockets in /proc/net by their inodes, and prints the columns that are the same on each machine.
#include "show.h"
#include <arpa/inet.h>
#include <stddef.h>
#include <sys/socket.h>
#include <sys/un.h>

static int port_of(int fd, int (*get)(int, struct sockaddr *, socklen_t *)) {
  struct sockaddr_in6 address = {0};
  get(fd, (struct sockaddr *)&address, &(socklen_t){sizeof address});
  return ntohs(address.sin6_port);
}

static void show_inet(const char *table, const char *line, int fd) {
  char local[40], remote[40];
  unsigned local_port, remote_port, state, queued, uid;
  unsigned long inode;
  int from, to;
  if (sscanf(line, "%*d:%n %[0-9A-F]:%X %[0-9A-F]:%X %X %*X:%X %*X:%*X %*X %u %*d%n %lu", &from, local, &local_port,
             remote, &remote_port, &state, &queued, &uid, &to, &inode) != 8 || inode != st.st_ino) return;
  int fits = local_port == port_of(fd, getsockname) && remote_port == port_of(fd, getpeername) && uid == geteuid();
  // The size of a datagram in memory depends on the kernel.
  if (table[0] == 'u') queued = queued > 0;
  dprintf(1, "  %s %s:PORT %s state %X queued %u fits %d width %d\n", table, local, remote, state, queued, fits, to - from);
}

static void show_unix(const char *line) {
  char flags[9], type[5], state[3], path[2] = "";
  unsigned long inode;
  if (sscanf(line, "%*s %*s %*s %8s %4s %2s %lu %1s", flags, type, state, &inode, path) >= 4 && inode == st.st_ino)
    dprintf(1, "  unix %s %s %s '%s'\n", flags, type, state, path);
}

static void look(const char *name, int fd) {
  char path[64], link[64] = "", wanted[64], line[512];
  fstat(fd, &st);
  sprintf(path, "/proc/self/fd/%d", fd);
  sprintf(wanted, "socket:[%lu]", st.st_ino);
  readlink(path, link, sizeof link - 1);
  int fits = strcmp(link, wanted) == 0;
  dprintf(1, "%s: the link is %s\n", name, fits ? "its inode" : link);
  for (const char **table = (const char *[]){"tcp", "tcp6", "udp", "udp6", "unix", NULL}; fits && *table; table++) {
    sprintf(path, fd % 2 ? "/proc/net/%s" : "/proc/self/net/%s", *table);
    FILE *file = fopen(path, "r");
    while (fgets(line, sizeof line, file))
      if (strcmp(*table, "unix") == 0) show_unix(line);
      else show_inet(*table, line, fd);
    fclose(file);
  }
}

static int bound(int family, int type, const char *ip) {
  int fd = socket(family, type, 0);
  struct sockaddr_in four = {AF_INET};
  struct sockaddr_in6 six = {AF_INET6};
  inet_pton(family, ip, family == AF_INET ? (void *)&four.sin_addr : &six.sin6_addr);
  bind(fd, family == AF_INET ? (void *)&four : &six, family == AF_INET ? sizeof four : sizeof six);
  return fd;
}

static int connected(int type, int server) {
  int fd = socket(AF_INET, type, 0);
  struct sockaddr_in to = {AF_INET, htons(port_of(server, getsockname)), {htonl(INADDR_LOOPBACK)}};
  connect(fd, (void *)&to, sizeof to);
  return fd;
}

int main() {
  int listener = bound(AF_INET, SOCK_STREAM, "127.0.0.1");
  look("bound", listener);
  listen(listener, 5);
  int client = connected(SOCK_STREAM, listener);
  await(listener, POLLIN);
  look("listener", listener);
  int accepted = accept(listener, NULL, NULL);
  write(client, "abc", 3);
  await(accepted, POLLIN);
  look("client", client);
  look("unread", accepted);
  read(accepted, text, 3);
  close(client);
  await(accepted, POLLRDHUP);
  read(accepted, text, 1);
  look("ended", accepted);

  int both = bound(AF_INET6, SOCK_STREAM, "::ffff:127.0.0.1");
  listen(both, 5);
  connected(SOCK_STREAM, both);
  look("mapped", accept(both, NULL, NULL));
  int any = bound(AF_INET6, SOCK_STREAM, "::");
  listen(any, 5);
  look("any", any);

  int receiver = bound(AF_INET, SOCK_DGRAM, "127.0.0.1"), sender = connected(SOCK_DGRAM, receiver);
  write(sender, "abc", 3);
  await(receiver, POLLIN);
  look("receiver", receiver);
  look("sender", sender);
  look("datagrams", bound(AF_INET6, SOCK_DGRAM, "::"));

  int pair[2], named = socket(AF_UNIX, SOCK_STREAM, 0);
  look("unnamed", named);
  bind(named, (void *)&(struct sockaddr_un){AF_UNIX}, offsetof(struct sockaddr_un, sun_path));
  listen(named, 5);
  look("abstract", named);
  socketpair(AF_UNIX, SOCK_SEQPACKET, 0, pair);
  look("pair", pair[0]);
}
