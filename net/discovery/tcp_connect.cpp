// Opens a TCP connection with a timeout.
#include "net/discovery/tcp_connect.hpp"

#include <boost/asio/connect.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/system/system_error.hpp>

namespace caucus::net {

expected<fd> tcp_connect(const std::string& host, std::uint16_t port,
                         std::chrono::milliseconds limit) {
  using boost::asio::ip::tcp;
  boost::system::error_code problem;
  try {
    boost::asio::io_context loop;
    const auto found = tcp::resolver{loop}.resolve(
      host, std::to_string(port), tcp::resolver::numeric_service, problem);
    if (problem)
      return unexpected{problem.message()};
    problem = boost::asio::error::timed_out; // overwritten on completion
    tcp::socket socket{loop};
    boost::asio::async_connect(
      socket, found,
      [&problem](const boost::system::error_code& result,
                 const tcp::endpoint&) { problem = result; });
    loop.run_for(limit);
    if (!problem)
      return fd{socket.release()};
  } catch (const boost::system::system_error& none_left) {
    // io_context throws if the process has run out of file descriptors.
    problem = none_left.code();
  }
  return unexpected{problem.message()};
}

} // namespace caucus::net
