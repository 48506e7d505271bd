// `user-timeout PORT` serves, and `user-timeout PORT MS` prints how and when its connections fail once the server is silent.
// Without arguments it is both, and a filter on the server's sockets drops all packets, as a partition does.
#include "show.h"
#include <arpa/inet.h>
#include <linux/filter.h>
#include <netinet/tcp.h>

static struct sockaddr_in address = {AF_INET};

static void set(int fd, int level, int name, int value) { setsockopt(fd, level, name, &value, 4); }

static long now_ms(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static int serve(void) {
  int server = socket(AF_INET, SOCK_STREAM, 0);
  bind(server, (void *)&address, sizeof address);
  getsockname(server, (void *)&address, &(socklen_t){sizeof address});
  listen(server, 9);
  return server;
}

static void deafen(int fd) {
  struct sock_fprog drop = {1, &(struct sock_filter)BPF_STMT(BPF_RET, 0)};
  setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &drop, sizeof drop);
}

int main(int count, char **words) {
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  address.sin_port = count > 1 ? htons(atoi(words[1])) : 0;
  int server = count < 3 ? serve() : -1;
  if (count == 2) pause();
  if (count == 3) sleep(2);

  const char *names[] = {"data", "keepalive", "connect"};
  struct pollfd ends[3];
  for (int i = 0; i < 3; i++) {
    ends[i] = (struct pollfd){socket(AF_INET, SOCK_STREAM, 0)};
    set(ends[i].fd, SOL_TCP, TCP_USER_TIMEOUT, count == 3 ? atoi(words[2]) : 1200);
    if (i < 2) connect(ends[i].fd, (void *)&address, sizeof address);
    if (i < 2 && count == 1) deafen(accept(server, NULL, NULL));
  }
  // The partition begins within this time.
  if (count == 3) sleep(10);
  else deafen(server);

  long began = now_ms();
  write(ends[0].fd, "x", 1);
  set(ends[1].fd, SOL_TCP, TCP_KEEPIDLE, 1);
  set(ends[1].fd, SOL_TCP, TCP_KEEPINTVL, 1);
  set(ends[1].fd, SOL_SOCKET, SO_KEEPALIVE, 1);
  fcntl(ends[2].fd, F_SETFL, O_NONBLOCK);
  connect(ends[2].fd, (void *)&address, sizeof address);
  while (poll(ends, 3, 4000) > 0) {
    int open = 0;
    for (int i = 0; i < 3; i++) {
      if (ends[i].revents) {
        getsockopt(ends[i].fd, SOL_SOCKET, SO_ERROR, &errno, &(socklen_t){4});
        dprintf(1, "%s: %m after %ld ms\n", names[i], now_ms() - began);
        ends[i].fd = -1;
      }
      open += ends[i].fd >= 0;
    }
    if (open == 0) break;
  }
}
