// How nodes prove to each other that they are members: by the cluster's secret,
// or by certificates.
#pragma once

#include "actors/runtime/transport/cluster_secrets.hpp"
#include "support/expected.hpp"

#include <functional>
#include <memory>
#include <string>

struct ssl_ctx_st;

namespace caucus {

struct tls_files {
  // In PEM. All three or none.
  std::string ca{}; // the cluster's own: its certificates prove a node
  std::string certificate{};
  std::string key{};
  std::shared_ptr<cluster_secrets> secrets{}; // null: none

  [[nodiscard]] bool has_certificates() const noexcept {
    return !ca.empty() || !certificate.empty() || !key.empty();
  }

  [[nodiscard]] bool any() const noexcept {
    return secrets || has_certificates();
  }
};

/// OpenSSL's settings for both ends of all connections. Thread safe.
using tls_context = std::shared_ptr<ssl_ctx_st>;

/// Is told the peer's IP address and OpenSSL's reason, on CAF's I/O thread.
using handshake_failure_handler
  = std::function<void(const std::string& peer, const std::string& reason)>;

/// Reads the files once, for all connections. These use TLS 1.3, and both ends
/// must know a secret, or else show a certificate of the CA, whatever its
/// names. Fails if a file cannot be used, or if other nodes would refuse the
/// certificate now.
[[nodiscard]] expected<tls_context> load_tls(const tls_files& files);

} // namespace caucus
