// Accepts connections at an address and a port, and closes them.
#include <arpa/inet.h>
#include <stdlib.h>
#include <unistd.h>

int main(int count, char **words) {
  struct sockaddr_in address = {AF_INET, htons(atoi(words[2])), {inet_addr(words[1])}};
  int server = socket(AF_INET, SOCK_STREAM, 0);
  if (bind(server, (struct sockaddr *)&address, sizeof address) || listen(server, 8)) return 1;
  for (;;) close(accept(server, 0, 0));
}
