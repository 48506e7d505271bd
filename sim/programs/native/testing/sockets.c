#include "show.h"
#include <arpa/inet.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netdb.h>
#include <sys/sendfile.h>
#include <sys/un.h>

static struct sockaddr_in6 address;
static socklen_t size;

static int option(int fd, int name) {
  int value;
  return getsockopt(fd, SOL_SOCKET, name, &value, &(socklen_t){4}) ?: value;
}

// Binds a socket to a free port, and leaves that in `address`.
static int bound(const char *ip, int type) {
  struct addrinfo *found;
  getaddrinfo(ip, "0", &(struct addrinfo){AI_NUMERICHOST}, &found);
  int fd = socket(found->ai_family, type, 0);
  SHOW(bind(fd, found->ai_addr, size = found->ai_addrlen));
  getsockname(fd, (void *)&address, &size);
  return fd;
}

static void tcp(const char *ip) {
  int server = bound(ip, SOCK_STREAM), family = address.sin6_family;
  int client = socket(family, SOCK_STREAM, 0), eager = socket(family, SOCK_STREAM | SOCK_NONBLOCK, 0);
  SHOW(events(client));
  SHOW(read(client, text, 1));
  SHOW(bind(client, (void *)&address, size));
  SHOW(connect(eager, (void *)&address, size));
  await(eager, POLLOUT);
  SHOW(events(eager));
  SHOW(option(eager, SO_ERROR));
  SHOW(connect(client, (void *)&address, size));
  SHOW(listen(server, 9) ?: option(server, SO_ACCEPTCONN));
  SHOW(connect(client, (void *)&address, size));
  SHOW(connect(client, (void *)&address, size));
  int peer = accept(server, (void *)&address, &size);
  TEXT(getnameinfo((void *)&address, size, text, 99, NULL, 0, NI_NUMERICHOST));
  SHOW(recv(peer, text, 1, MSG_DONTWAIT));
  setsockopt(client, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){0, 1000}, sizeof(struct timeval));
  SHOW(read(client, text, 1));
  int file = open("sent", O_RDWR | O_CREAT, 0600);
  ftruncate(file, 900000);
  pid_t sender = CHILD(write(client, "ab", 2); usleep(1000); sendfile(client, file, NULL, 999999));
  TEXT(recv(peer, text, 1, MSG_PEEK));
  TEXT(recv(peer, text, 900002, MSG_WAITALL));
  status_of(sender);
  SHOW(shutdown(client, SHUT_WR) ?: read(peer, text, 1));
  SHOW(events(peer));
  SHOW(send(client, "x", 1, MSG_NOSIGNAL));
  setsockopt(peer, SOL_SOCKET, SO_LINGER, &(struct linger){1, 0}, sizeof(struct linger));
  close(peer);
  await(client, POLLIN);
  SHOW(read(client, text, 1));
}

static void udp(const char *ip) {
  int server = bound(ip, SOCK_DGRAM), client = socket(address.sin6_family, SOCK_DGRAM, 0);
  SHOW(write(client, "x", 1));
  SHOW(connect(client, (void *)&address, size) ?: write(client, "question", 8));
  TEXT(recvfrom(server, text, 3, MSG_TRUNC, (void *)&address, &size));
  SHOW(sendto(server, "answer", 6, 0, (void *)&address, size));
  TEXT(read(client, text, 99));
}

static void local(int type) {
  struct sockaddr_un name = {AF_UNIX, "socket"};
  int server = socket(AF_UNIX, type, 0), client = socket(AF_UNIX, type, 0);
  SHOW(connect(client, (void *)&name, sizeof name));
  SHOW(bind(server, (void *)&name, sizeof name) ?: chmod("socket", 0700) ?: stat("socket", &st) ?: st.st_mode);
  SHOW(bind(client, (void *)&name, sizeof name));
  SHOW(listen(server, 9));
  SHOW(connect(client, (void *)&name, sizeof name));
  int peer = type == SOCK_DGRAM ? server : accept(server, NULL, NULL), ends[2];
  write(client, "one", 3);
  write(client, "two", 3);
  TEXT(read(peer, text, 4));
  TEXT(read(peer, text, 4));

  pipe(ends);
  long control[3] = {CMSG_LEN(4), SOL_SOCKET | (long)SCM_RIGHTS << 32, ends[1]};
  struct msghdr message = {NULL, 0, &(struct iovec){text, 1}, 1, control, sizeof control};
  SHOW(sendmsg(client, &message, 0));
  SHOW(close(ends[1]) ?: events(ends[0]));
  SHOW(recvmsg(peer, &message, 0) == 1 ? message.msg_controllen : 0);
  SHOW(write(control[2], "passed", 6) == 6 ? close(control[2]) : -1);
  SHOW(events(ends[0]));
  SHOW(close(peer) ?: events(client));
  SHOW(send(client, "x", 1, MSG_NOSIGNAL));
  close(server);
  SHOW(connect(socket(AF_UNIX, type, 0), (void *)&name, sizeof name));
  unlink("socket");
}

int main(void) {
  for (int i = 0; i < 3; i++) {
    const char *ip = (char *[]){"127.0.0.1", "::1", "::ffff:127.0.0.1"}[i];
    tcp(ip);
    udp(ip);
    local((int[]){SOCK_STREAM, SOCK_SEQPACKET, SOCK_DGRAM}[i]);
  }
  struct ifaddrs *each;
  for (SHOW(getifaddrs(&each)); each; each = each->ifa_next)
    if (each->ifa_flags & IFF_LOOPBACK) show(each->ifa_name, each->ifa_addr->sa_family);
  SHOW(if_nametoindex("lo"));
}
