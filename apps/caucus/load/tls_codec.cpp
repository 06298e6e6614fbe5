// Runs OpenSSL on memory buffers.
#include "apps/caucus/load/tls_codec.hpp"

#include <boost/asio/ssl/context.hpp>
#include <openssl/err.h>
#include <openssl/ssl.h>

#include <array>
#include <stdexcept>

namespace caucus::cli {

tls_codec::tls_codec(boost::asio::ssl::context& context,
                     const std::string& host)
  : ssl_(SSL_new(context.native_handle()), SSL_free) {
  if (!ssl_ || SSL_set1_host(ssl_.get(), host.c_str()) != 1)
    throw std::runtime_error{"cannot set up TLS for " + host};
  name_tls_peer(ssl_.get(), host);
  SSL_set_bio(ssl_.get(), BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
  SSL_set_mode(ssl_.get(), SSL_MODE_RELEASE_BUFFERS);
  SSL_set_connect_state(ssl_.get());
}

bool tls_codec::encrypt(std::string& plain, std::string& wire) {
  if (!plain.empty()) {
    const auto result
      = SSL_write(ssl_.get(), plain.data(), static_cast<int>(plain.size()));
    if (result > 0)
      plain.clear();
    else if (!check_result(result))
      return false;
  }
  auto* const out = SSL_get_wbio(ssl_.get());
  const auto size = BIO_ctrl_pending(out);
  wire.resize(wire.size() + size);
  BIO_read(out, wire.data() + wire.size() - size, static_cast<int>(size));
  return true;
}

bool tls_codec::decrypt(std::string_view wire, std::string& plain) {
  BIO_write(SSL_get_rbio(ssl_.get()), wire.data(),
            static_cast<int>(wire.size()));
  for (std::array<char, 4096> piece{};;) {
    const auto result
      = SSL_read(ssl_.get(), piece.data(), static_cast<int>(piece.size()));
    if (result <= 0)
      return check_result(result);
    plain.append(piece.data(), static_cast<std::size_t>(result));
  }
}

bool tls_codec::check_result(int result) {
  if (SSL_get_error(ssl_.get(), result) == SSL_ERROR_WANT_READ)
    return true;
  const auto* const reason = ERR_reason_error_string(ERR_peek_last_error());
  failure_ = reason ? std::string{"TLS: "} + reason
                    : "the server closed the connection";
  ERR_clear_error(); // all connections share the thread's error queue
  return false;
}

} // namespace caucus::cli
