/*
 * "app db" keeps values in a synced file. "app web" serves PUT /KEY/VALUE and GET /KEY through one connection to db.
 * AT_LOSS says what web does without that connection: exit-0, exit-1 or retry. At SIGTERM it exits with the same status.
 */
#include <arpa/inet.h>
#include <fcntl.h>
#include <netdb.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { DB_PORT = 7000, WEB_PORT = 8000, PEERS_MAX = 64 };
static int status;

static void stop(int signal) { _exit(status); }

static int with_timeouts(int fd) {
  struct timeval limit = {1};
  setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);
  setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
  return fd;
}

static int listen_at(int port) {
  struct sockaddr_in address = {AF_INET, htons(port)};
  int fd = socket(AF_INET, SOCK_STREAM, 0), on = 1;
  setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  if (bind(fd, (void *)&address, sizeof address) || listen(fd, PEERS_MAX)) exit(2);
  return fd;
}

/* Reads up to a line break, which it drops. Returns 0 if none comes. */
static int read_line(int fd, char *line, int size) {
  for (int length = 0, got; (got = read(fd, line + length, size - 1 - length)) > 0;) {
    line[length += got] = 0;
    char *end = strchr(line, '\n');
    if (end) return *end = 0, 1;
  }
  return 0;
}

/* A line "/KEY/VALUE" is stored, and a line "/KEY" is looked up. The reply is the record, or an empty line. */
static void serve_db(void) {
  static char records[1 << 20];
  int log = open("/data/records", O_RDWR | O_CREAT | O_APPEND, 0600), size = read(log, records, sizeof records);
  if (size < 0 || fsync(log) || fsync(open("/data", O_RDONLY))) exit(2);
  for (int at = 0; at < size; at++) records[at] = records[at] ?: '\n';
  struct pollfd peers[PEERS_MAX] = {{listen_at(DB_PORT), POLLIN}};
  for (int count = 1; poll(peers, count, -1) > 0;) {
    for (int i = count - 1; i > 0; i--) {
      char line[128];
      if (!peers[i].revents) continue;
      if (!read_line(peers[i].fd, line, sizeof line)) {
        close(peers[i].fd);
        peers[i] = peers[--count];
        continue;
      }
      if (strchr(line + 1, '/')) {
        int length = sprintf(records + size, "\n%s\n", line);
        if (write(log, records + size, length) != length || fsync(log)) exit(2);
        size += length;
      }
      char *found = strstr(records, line) ?: "\n";
      dprintf(peers[i].fd, "%.*s\n", (int)strcspn(found, "\n"), found);
    }
    if (peers[0].revents && count < PEERS_MAX)
      peers[count++] = (struct pollfd){with_timeouts(accept(peers[0].fd, NULL, NULL)), POLLIN};
  }
}

static int dial_db(void) {
  struct hostent *host = gethostbyname("db");
  if (!host) return -1;
  struct sockaddr_in to = {AF_INET, htons(DB_PORT), *(struct in_addr *)host->h_addr};
  int fd = with_timeouts(socket(AF_INET, SOCK_STREAM, 0));
  return connect(fd, (void *)&to, sizeof to) ? (close(fd), -1) : fd;
}

/* Returns 0 if db has not replied. */
static int answer(int client, int db) {
  char request[4096], path[64], record[128] = "";
  if (!read_line(client, request, sizeof request) || sscanf(request, "%*s %63s", path) != 1) return 1;
  int has_reply = db >= 0 && dprintf(db, "%s\n", path) > 0 && read_line(db, record, sizeof record);
  int code = !has_reply ? 502 : *record ? 200 : 404;
  dprintf(client, "HTTP/1.1 %d -\r\nConnection: close\r\nContent-Length: %zu\r\n\r\n%s", code, strlen(record), record);
  return has_reply;
}

static void serve_web(int retries) {
  struct pollfd ends[] = {{listen_at(WEB_PORT), POLLIN}, {-1, POLLIN}};
  for (int *db = &ends[1].fd;;) {
    if (*db < 0) *db = dial_db();
    if (*db < 0 && !retries) break;
    poll(ends, 2, *db < 0 ? 500 : -1);
    // db sends nothing unasked, so this is the end of the connection.
    int works = !ends[1].revents;
    if (works && ends[0].revents) {
      int client = with_timeouts(accept(ends[0].fd, NULL, NULL));
      works = answer(client, *db);
      close(client);
    }
    if (works) continue;
    if (!retries) break;
    close(*db);
    *db = -1;
  }
  fputs("error: db is gone\n", stderr);
}

int main(int count, char **words) {
  const char *at_loss = getenv("AT_LOSS") ?: "";
  status = !strcmp(at_loss, "exit-1");
  signal(SIGPIPE, SIG_IGN);
  signal(SIGTERM, stop);
  if (!strcmp(words[1], "db")) serve_db();
  else serve_web(!strcmp(at_loss, "retry"));
  return status;
}
