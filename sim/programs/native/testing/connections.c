// The buffers, states and errors of sockets on loopback.
#include "show.h"
#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <sys/un.h>

static struct sockaddr_in address;
static int client, peer;

static int get(int fd, int level, int name) {
  int value = 0;
  return getsockopt(fd, level, name, &value, &(socklen_t){4}) ?: value;
}

static int set(int fd, int level, int name, int value) { return setsockopt(fd, level, name, &value, 4); }
static int state(int fd) { return get(fd, SOL_TCP, TCP_INFO) & 255; }
static int dial(int fd) { return connect(fd, (void *)&address, sizeof address); }

// Gives -1, or the port of the other end.
static int peer_port(int fd) {
  struct sockaddr_in name;
  return getpeername(fd, (void *)&name, &(socklen_t){sizeof name}) ?: name.sin_port;
}

// Binds a socket to a free port, and leaves that in `address`.
static int bound(int type) {
  int fd = socket(AF_INET, type, 0);
  address = (struct sockaddr_in){AF_INET, 0, {htonl(INADDR_LOOPBACK)}};
  bind(fd, (void *)&address, sizeof address);
  getsockname(fd, (void *)&address, &(socklen_t){sizeof address});
  return fd;
}

// Connects `client` and `peer`. A size of 0 leaves the buffers to the kernel.
static void pair(int buffer_bytes) {
  int server = bound(SOCK_STREAM);
  client = socket(AF_INET, SOCK_STREAM, 0);
  if (buffer_bytes) set(server, SOL_SOCKET, SO_RCVBUF, buffer_bytes), set(client, SOL_SOCKET, SO_SNDBUF, buffer_bytes);
  listen(server, 9);
  dial(client);
  peer = accept(server, NULL, NULL);
  close(server);
}

static void reset(int fd) {
  setsockopt(fd, SOL_SOCKET, SO_LINGER, &(struct linger){1, 0}, sizeof(struct linger));
  close(fd);
}

// Writes until the socket stays full, and gives the number of bytes.
static long fill(int fd) {
  long total = 0;
  do
    for (long count; (count = send(fd, text, 1000, MSG_DONTWAIT)) > 0;) total += count;
  while (poll(&(struct pollfd){fd, POLLOUT}, 1, 60) > 0);
  return total;
}

static int between(long least, long value, long most) { return least <= value && value <= most; }

static void options(void) {
  int tcp = socket(AF_INET, SOCK_STREAM, 0), udp = socket(AF_INET, SOCK_DGRAM, 0);
  SHOW(set(tcp, SOL_SOCKET, SO_SNDBUF, 1) ?: get(tcp, SOL_SOCKET, SO_SNDBUF));
  SHOW(set(tcp, SOL_SOCKET, SO_RCVBUF, 1) ?: get(tcp, SOL_SOCKET, SO_RCVBUF));
  SHOW(set(udp, SOL_SOCKET, SO_RCVBUF, 50000) ?: get(udp, SOL_SOCKET, SO_RCVBUF));
  SHOW(set(tcp, SOL_SOCKET, SO_KEEPALIVE, 7) ?: get(tcp, SOL_SOCKET, SO_KEEPALIVE));
  SHOW(setsockopt(tcp, SOL_SOCKET, SO_KEEPALIVE, text, 1));
  SHOW(set(tcp, SOL_SOCKET, SO_TYPE, 1));
  SHOW(set(tcp, SOL_TCP, TCP_KEEPIDLE, 0));
  SHOW(set(tcp, SOL_TCP, TCP_USER_TIMEOUT, -1));
  SHOW(set(udp, SOL_TCP, TCP_NODELAY, 1));
  SHOW(get(udp, SOL_TCP, TCP_NODELAY));
  SHOW(set(udp, SOL_IPV6, IPV6_V6ONLY, 1));
  SHOW(set(udp, SOL_IP, IP_TTL, 256));
  SHOW(bind(tcp, (void *)&(struct sockaddr_in6){AF_INET6}, sizeof(struct sockaddr_in6)));
  SHOW(bind(socket(AF_INET6, SOCK_STREAM, 0), (void *)&(struct sockaddr_in){AF_INET}, sizeof address));
}

// The exact sizes depend on the version of the kernel.
static void buffers(void) {
  pair(4096);
  SHOW(get(peer, SOL_SOCKET, SO_RCVBUF));
  long sent = fill(client);
  SHOW(between(6000, sent, 16000));
  SHOW(recv(peer, text, sent, MSG_WAITALL) == sent);
  await(client, POLLOUT);
  pair(65536);
  SHOW(between(150000, fill(client), 300000));

  int ends[2];
  socketpair(AF_UNIX, SOCK_STREAM, 0, ends);
  set(ends[0], SOL_SOCKET, SO_SNDBUF, 4096);
  SHOW(between(4000, send(ends[0], text, 99999, MSG_DONTWAIT), 9000));
  SHOW(send(ends[0], text, 1, MSG_DONTWAIT));
  socketpair(AF_UNIX, SOCK_DGRAM, 0, ends);
  set(ends[0], SOL_SOCKET, SO_SNDBUF, 4096);
  SHOW(write(ends[0], text, 8161));
  SHOW(write(ends[0], text, 8160));
}

static void closed_window(void) {
  pair(4096);
  set(client, SOL_TCP, TCP_USER_TIMEOUT, 200);
  fill(client);
  SHOW(state(client));
  SHOW(read(client, text, 1));
  SHOW(state(client));
}

static void states(void) {
  client = bound(SOCK_STREAM | SOCK_NONBLOCK);
  int port = address.sin_port, server = bound(SOCK_STREAM);
  SHOW(state(client));
  SHOW(listen(server, 9) ?: state(server));
  SHOW(dial(client));
  SHOW(events(client));
  SHOW(events(server));
  SHOW(dial(client));
  peer = accept(server, NULL, NULL);
  SHOW(peer_port(peer) == port);
  SHOW(write(client, "x", 1) == 1 ? events(peer) : -1);
  SHOW(state(client));
  SHOW(shutdown(client, SHUT_WR) ?: state(peer));
  // The acknowledgement of a FIN may be delayed.
  while (state(client) == TCP_FIN_WAIT1) usleep(1000);
  SHOW(state(client));
  SHOW(shutdown(peer, SHUT_WR) ?: state(client));
  SHOW(peer_port(client));

  client = socket(AF_INET, SOCK_STREAM, 0);
  dial(client);
  reset(client);
  SHOW((peer = accept(server, (void *)&address, &(socklen_t){sizeof address})) > 0);
  SHOW(peer_port(peer));
  SHOW(shutdown(peer, SHUT_WR));
  SHOW(read(peer, text, 1));

  pair(0);
  SHOW(bind(client, (void *)&(struct sockaddr_in){AF_INET}, sizeof address));
  close(peer);
  SHOW(write(client, "x", 1));
  SHOW(events(client));
  SHOW(read(client, text, 1));
  SHOW(get(client, SOL_SOCKET, SO_ERROR));
  SHOW(send(client, "x", 1, MSG_NOSIGNAL));
}

static void datagrams(void) {
  int server = bound(SOCK_DGRAM), loose = socket(AF_INET, SOCK_DGRAM, 0), count = 0;
  client = socket(AF_INET, SOCK_DGRAM, 0);
  SHOW(dial(client) ?: write(client, text, 65508));
  SHOW(write(client, "x", 1) == 1 ? events(server) : -1);
  set(server, SOL_SOCKET, SO_RCVBUF, 4096);
  for (int i = 0; i < 50; i++) write(client, "x", 1);
  while (recv(server, text, 1, MSG_DONTWAIT) == 1) count++;
  SHOW(between(5, count, 15));
  close(server);
  SHOW(sendto(loose, "x", 1, 0, (void *)&address, sizeof address));
  SHOW(write(client, "x", 1));
  SHOW(read(client, text, 1));
  SHOW(write(client, "x", 1));
  await(client, 0);
  SHOW(events(client));
  SHOW(write(client, "x", 1));
  SHOW(events(client));
  SHOW(events(loose));
  SHOW(shutdown(client, SHUT_RDWR) ?: events(client));
  SHOW(send(client, "x", 1, MSG_NOSIGNAL));
  SHOW(shutdown(loose, SHUT_RD));
  SHOW(read(loose, text, 1));
}

static void batches(void) {
  int server = bound(SOCK_DGRAM);
  struct mmsghdr batch[3] = {0};
  struct iovec two = {text, 2};
  for (int i = 0; i < 3; i++) batch[i].msg_hdr = (struct msghdr){NULL, 0, &two, 1};
  client = socket(AF_INET, SOCK_DGRAM, 0);
  SHOW(dial(client) ?: sendmmsg(client, batch, 2, 0));
  batch[1].msg_len = 0;
  SHOW(recvmmsg(server, batch, 3, MSG_WAITFORONE, NULL));
  SHOW(batch[1].msg_len);
}

static void error_queue(void) {
  close(bound(SOCK_DGRAM));
  client = socket(AF_INET, SOCK_DGRAM, 0);
  set(client, SOL_IP, IP_RECVERR, 1);
  sendto(client, "lost", 4, 0, (void *)&address, sizeof address);
  await(client, 0);
  SHOW(read(client, text, 1));
  SHOW(events(client));
  uint32_t control[32] = {0};
  struct sockaddr_in name;
  struct msghdr message = {&name, sizeof name, &(struct iovec){text, 9}, 1, control, sizeof control};
  TEXT(recvmsg(client, &message, MSG_ERRQUEUE));
  SHOW(message.msg_flags);
  SHOW(memcmp(&name, &address, sizeof name));
  for (int i = 0; i < message.msg_controllen / 4; i++) SHOW(control[i]);
  SHOW(events(client));
  SHOW(recvmsg(client, &message, MSG_ERRQUEUE));
}

static void names(void) {
  struct sockaddr_un name = {AF_UNIX, "caf\xe9"}, found = {0};
  int fd = socket(AF_UNIX, SOCK_DGRAM, 0);
  SHOW(bind(fd, (void *)&name, sizeof name + 1));
  SHOW(bind(fd, (void *)&name, sizeof name) ?: getsockname(fd, (void *)&found, &(socklen_t){sizeof found}));
  SHOW(strcmp(found.sun_path, name.sun_path) == 0);
  SHOW(unlink(name.sun_path));
}

int main(void) {
  options();
  buffers();
  closed_window();
  states();
  datagrams();
  batches();
  error_queue();
  names();
}
