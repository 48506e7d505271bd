// Races that need time to pass while a thread is ready to run.
//   store: confirms a write, and only then shows it to readers. With "fixed", it shows the write first.
//   timer: a thread expects that its timer cannot fire between two of its calls.
#include <arpa/inet.h>
#include <assert.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static struct entry { char key[16], value[16]; } entries[100000];
static int count, is_fixed;
static volatile int is_half_done;
static pthread_mutex_t writing = PTHREAD_MUTEX_INITIALIZER;

static void *serve(void *argument) {
  int socket = (long)argument;
  char request[512] = "";
  struct entry entry = {0};
  if (read(socket, request, sizeof request - 1) <= 0) request[0] = 0;
  if (sscanf(request, "PUT /%15[^/]/%15s", entry.key, entry.value) == 2) {
    pthread_mutex_lock(&writing);
    if (is_fixed) entries[count++] = entry;
    dprintf(socket, "HTTP/1.1 204 Stored\r\n\r\n"); // the window
    if (!is_fixed) entries[count++] = entry;
    pthread_mutex_unlock(&writing);
  } else if (sscanf(request, "GET /%15s", entry.key) == 1) {
    for (int i = 0; i < count; i++)
      if (!strcmp(entries[i].key, entry.key)) entry = entries[i];
    dprintf(socket, "HTTP/1.1 %d -\r\nContent-Length: %zu\r\n\r\n%s", *entry.value ? 200 : 404, strlen(entry.value), entry.value);
  }
  close(socket);
  return NULL;
}

static void *tick(void *unused) {
  for (;;) {
    usleep(7000);
    assert(!is_half_done);
  }
  return unused;
}

int main(int argc, char **argv) {
  pthread_t thread;
  if (!strcmp(argv[1], "timer")) {
    pthread_create(&thread, NULL, tick, NULL);
    for (;;) {
      usleep(10007);
      is_half_done = 1;
      access("/", F_OK); // half done
      is_half_done = 0;
    }
  }
  is_fixed = argc > 2;
  int listener = socket(AF_INET, SOCK_STREAM, 0);
  struct sockaddr_in address = {AF_INET, htons(6001), {htonl(INADDR_LOOPBACK)}, {0}};
  if (bind(listener, (void *)&address, sizeof address) || listen(listener, 64)) return 1;
  for (;;)
    if (!pthread_create(&thread, NULL, serve, (void *)(long)accept(listener, NULL, NULL))) pthread_detach(thread);
}
