// Reserves the cluster's port until the gate opens.
#include "actors/runtime/transport/held_port.hpp"

#include <caf/all.hpp>
#include <caf/io/network/default_multiplexer.hpp>
#include <sys/socket.h>

#include <unistd.h>
#include <utility>

namespace caucus {

namespace {

void set_reuse(int socket, int on) noexcept {
  (void)::setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
}

} // namespace

std::string held_port::take(const std::string& host, std::uint16_t port) {
  release();
  if (port == 0)
    return {};
  // Opens the port in the same way as the gate will, to get the same errors.
  const auto opened
    = caf::io::network::new_tcp_acceptor_impl(port, host.c_str(), true);
  if (!opened)
    return "cannot listen on " + host + ":" + std::to_string(port) + ": "
           + to_string(opened.error());
  socket_ = *opened;
  // The socket stops listening but stays bound, so Linux keeps the port
  // reserved. Address reuse must be off before that: otherwise another process
  // could bind the port.
  set_reuse(socket_, 0);
  (void)::shutdown(socket_, SHUT_RD);
  return {};
}

void held_port::share() noexcept {
  if (socket_ >= 0)
    set_reuse(socket_, 1);
}

void held_port::release() noexcept {
  if (socket_ >= 0)
    ::close(std::exchange(socket_, -1));
}

} // namespace caucus
