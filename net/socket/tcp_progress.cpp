// This is a separate file because <linux/tcp.h> conflicts with <netinet/tcp.h>.
// Asio includes the latter, whose `tcp_info` lacks `tcpi_bytes_acked`.
#include "net/socket/tcp_progress.hpp"

#include <linux/sock_diag.h>
#include <linux/tcp.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <algorithm>
#include <poll.h>

namespace caucus::net {

namespace {

tcp_info read_tcp_info(int socket) noexcept {
  tcp_info info{};
  socklen_t size = sizeof(info);
  if (::getsockopt(socket, IPPROTO_TCP, TCP_INFO, &info, &size) != 0)
    return {};
  return info;
}

} // namespace

std::uint64_t tcp_bytes_acked(int socket) noexcept {
  return read_tcp_info(socket).tcpi_bytes_acked;
}

std::uint32_t tcp_silence_ms(int socket) noexcept {
  return read_tcp_info(socket).tcpi_last_data_sent;
}

tcp_segments tcp_segment_counts(int socket) noexcept {
  const auto info = read_tcp_info(socket);
  const auto needless = std::min(info.tcpi_dsack_dups, info.tcpi_total_retrans);
  return {info.tcpi_delivered, info.tcpi_total_retrans - needless};
}

tcp_buffers tcp_buffer_bytes(int socket) noexcept {
  std::uint32_t info[SK_MEMINFO_VARS]{};
  socklen_t size = sizeof(info);
  if (::getsockopt(socket, SOL_SOCKET, SO_MEMINFO, info, &size) != 0)
    return {};
  return {info[SK_MEMINFO_RMEM_ALLOC], info[SK_MEMINFO_WMEM_QUEUED]};
}

bool tcp_peer_has_closed(int socket) noexcept {
  pollfd request{socket, POLLRDHUP, 0};
  return ::poll(&request, 1, 0) > 0;
}

} // namespace caucus::net
