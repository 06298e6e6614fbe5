// Implements sd_notify directly: one datagram does not justify linking
// libsystemd.
#include "apps/caucusd/service_manager.hpp"

#include <spdlog/spdlog.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <cerrno>
#include <cstddef>
#include <cstdlib>
#include <string_view>
#include <system_error>
#include <unistd.h>

namespace caucus::node {

void notify_service_ready() {
  const char* path = std::getenv("NOTIFY_SOCKET");
  if (path == nullptr || *path == '\0')
    return;
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  const auto size = static_cast<socklen_t>(
    offsetof(sockaddr_un, sun_path)
    + std::string_view{path}.copy(address.sun_path, sizeof address.sun_path));
  if (*path == '@') // an abstract socket
    address.sun_path[0] = '\0';
  constexpr std::string_view ready = "READY=1";
  const int sender = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  if (sender < 0
      || ::sendto(sender, ready.data(), ready.size(), MSG_NOSIGNAL,
                  reinterpret_cast<const sockaddr*>(&address), size)
           < 0)
    spdlog::warn("msg=systemd_not_notified reason=\"{}\"",
                 std::generic_category().message(errno));
  if (sender >= 0)
    ::close(sender);
}

} // namespace caucus::node
