// The URL and TLS configuration of the node that a command connects to.
#include "apps/caucus/target.hpp"

#include "net/admission/client_address.hpp"
#include "support/parsed_url.hpp"

#include <boost/asio/ip/address.hpp>
#include <boost/asio/ssl/context.hpp>

#include <stdexcept>

namespace caucus::cli {

std::optional<target> parse_target(std::string_view url) {
  const auto parsed = parse_url(url);
  if (!parsed || parsed->has_credentials || parsed->authority.ends_with(':'))
    return std::nullopt;
  const bool tls = parsed->scheme == "https" || parsed->scheme == "wss";
  if (!tls && parsed->scheme != "http" && parsed->scheme != "ws")
    return std::nullopt;
  target result{.host = parsed->host_with_zone(),
                .port = parsed->port,
                .tls = tls,
                .base = parsed->path};
  if (result.port.empty())
    result.port = tls ? "443" : "80";
  if (result.base.ends_with("/ws"))
    result.base.resize(result.base.size() - 3);
  while (result.base.ends_with('/'))
    result.base.pop_back();
  return result;
}

bool is_exposed(const target& where) {
  return !where.tls && !net::is_loopback(where.host);
}

std::string authority(const target& where) {
  const auto v6 = where.host.find(':') != std::string::npos;
  const auto host = v6 ? '[' + where.host + ']' : where.host;
  return host + ':' + where.port;
}

std::shared_ptr<boost::asio::ssl::context>
make_client_tls(const std::string& ca_file) {
  namespace ssl = boost::asio::ssl;
  auto made = std::make_shared<ssl::context>(ssl::context::tls_client);
  made->set_options(ssl::context::default_workarounds | ssl::context::no_tlsv1
                    | ssl::context::no_tlsv1_1);
  made->set_verify_mode(ssl::verify_peer);
  boost::system::error_code failed;
  if (ca_file.empty())
    made->set_default_verify_paths(failed);
  else
    made->load_verify_file(ca_file, failed);
  if (failed)
    throw std::runtime_error{"cannot load CA certificates from " + ca_file
                             + ": " + failed.message()};
  return made;
}

void name_tls_peer(ssl_st* of, const std::string& host) {
  boost::system::error_code not_an_address;
  boost::asio::ip::make_address(host, not_an_address);
  if (not_an_address)
    SSL_set_tlsext_host_name(of, host.c_str());
}

} // namespace caucus::cli
