/* Sells the only seat, with a thread for each request. It reads the seat before its transaction begins. */
#include <netinet/in.h>
#include <pthread.h>
#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static sqlite3 *open_seats(void) {
  sqlite3 *database;
  sqlite3_open("seats.db", &database);
  sqlite3_busy_timeout(database, 5000);
  return database;
}

static int read_count(void *count, int, char **values, char **) {
  *(int *)count = atoi(values[0]);
  return 0;
}

static void *serve(void *argument) {
  int client = (int)(long)argument, sold = 0, status = 200;
  char request[4096] = "";
  read(client, request, sizeof request - 1);
  sqlite3 *database = open_seats();
  sqlite3_exec(database, "SELECT count(*) FROM tickets", read_count, &sold, nullptr);
  if (strncmp(request, "POST /shows/1/tickets", 21) == 0) {
    if (sold > 0) status = 409;
    else if (sqlite3_exec(database, "INSERT INTO tickets VALUES (1)", nullptr, nullptr, nullptr) != SQLITE_OK) status = 503;
  }
  sqlite3_close(database);
  dprintf(client, "HTTP/1.0 %d Done\r\n\r\n{\"sold\": %d}", status, sold);
  close(client);
  return nullptr;
}

int main(void) {
  sqlite3_exec(open_seats(), "CREATE TABLE IF NOT EXISTS tickets (show)", nullptr, nullptr, nullptr);
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(5000)};
  int listener = socket(AF_INET, SOCK_STREAM, 0);
  if (bind(listener, (struct sockaddr *)&address, sizeof address) != 0 || listen(listener, 16) != 0) return 1;
  for (pthread_t thread;; pthread_detach(thread))
    pthread_create(&thread, nullptr, serve, (void *)(long)accept(listener, nullptr, nullptr));
}
