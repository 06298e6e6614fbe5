// The client side of one TLS connection, without any I/O.
#pragma once

#include "apps/caucus/target.hpp"

#include <memory>
#include <string>
#include <string_view>

namespace caucus::cli {

/// Never resumes a TLS session, so every reconnect costs a full handshake.
class tls_codec {
public:
  /// The server's certificate must name `host`.
  tls_codec(boost::asio::ssl::context& context, const std::string& host);

  /// Appends the bytes to send to `wire`. Empties `plain`, unless the handshake
  /// is unfinished. Returns false if the connection has failed.
  [[nodiscard]] bool encrypt(std::string& plain, std::string& wire);
  /// Appends the content of the received bytes to `plain`. Returns false if the
  /// connection has failed.
  [[nodiscard]] bool decrypt(std::string_view wire, std::string& plain);

  /// Why the connection has failed.
  [[nodiscard]] const std::string& failure() const { return failure_; }

private:
  [[nodiscard]] bool check_result(int result);

  std::unique_ptr<ssl_st, void (*)(ssl_st*)> ssl_;
  std::string failure_;
};

} // namespace caucus::cli
