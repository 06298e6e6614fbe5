// An LD_PRELOAD library that resolves names under .test to a public address,
// and redirects all connections to ports 80 and 443 to $HTTP_PORT and
// $HTTPS_PORT on this machine. Private addresses are redirected too, so that a
// test notices if the node calls one.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <dlfcn.h>
#include <netdb.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

int getaddrinfo(const char* name, const char* service,
                const struct addrinfo* hints, struct addrinfo** result) {
  static atomic_int lookups;
  const char* ending = name == NULL ? NULL : strrchr(name, '.');
  if (ending != NULL && strcmp(ending, ".test") == 0) {
    const int is_private
      = strcmp(name, "intranet.test") == 0
        || (strcmp(name, "changing.test") == 0 && lookups++ > 0);
    name = is_private ? "10.0.0.1" : "93.184.216.34";
  }
  const __typeof__(&getaddrinfo) next = dlsym(RTLD_NEXT, "getaddrinfo");
  return next(name, service, hints, result);
}

/// Returns the port to redirect to, or 0 for no redirection.
static in_port_t move_port(in_port_t port) {
  const char* moved = ntohs(port) == 80    ? getenv("HTTP_PORT")
                      : ntohs(port) == 443 ? getenv("HTTPS_PORT")
                                           : NULL;
  return moved == NULL ? 0 : htons(atoi(moved));
}

int connect(int fd, const struct sockaddr* address, socklen_t size) {
  struct sockaddr_in v4 = {AF_INET, 0, {htonl(INADDR_LOOPBACK)}};
  struct sockaddr_in6 v6 = {AF_INET6};
  inet_pton(AF_INET6, "::ffff:127.0.0.1", &v6.sin6_addr);
  if (address->sa_family == AF_INET)
    v4.sin_port = move_port(((const struct sockaddr_in*)address)->sin_port);
  if (address->sa_family == AF_INET6)
    v6.sin6_port = move_port(((const struct sockaddr_in6*)address)->sin6_port);
  if (v4.sin_port != 0)
    address = (const struct sockaddr*)&v4;
  if (v6.sin6_port != 0)
    address = (const struct sockaddr*)&v6;
  int (*next)(int, const struct sockaddr*, socklen_t)
    = dlsym(RTLD_NEXT, "connect");
  return next(fd, address, size);
}
