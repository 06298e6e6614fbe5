// An LD_PRELOAD library that redirects IPv4 connections from port $MOVED_FROM
// to port $MOVED_TO.
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/syscall.h>

#include <stdlib.h>
#include <unistd.h>

int connect(int fd, const struct sockaddr* address, socklen_t size) {
  struct sockaddr_in moved;
  if (address->sa_family == AF_INET) {
    moved = *(const struct sockaddr_in*)address;
    if (ntohs(moved.sin_port) == atoi(getenv("MOVED_FROM")))
      moved.sin_port = htons(atoi(getenv("MOVED_TO")));
    address = (const struct sockaddr*)&moved;
    size = sizeof moved;
  }
  return syscall(SYS_connect, fd, address, size);
}
