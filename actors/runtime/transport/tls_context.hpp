// Mutual TLS between nodes, authenticated by the cluster secret or
// certificates.
#pragma once

#include "actors/runtime/transport/cluster_secrets.hpp"
#include "support/expected.hpp"
#include "support/synchronized.hpp"

#include <functional>
#include <memory>
#include <string>

struct ssl_ctx_st;

namespace caucus {

struct tls_files {
  // Paths of PEM files. Set all three or none.
  std::string ca{}; // any certificate from this CA is trusted as a node
  std::string certificate{};
  std::string key{};
  std::shared_ptr<cluster_secrets> secrets{}; // may be null

  [[nodiscard]] bool has_certificates() const noexcept {
    return !ca.empty() || !certificate.empty() || !key.empty();
  }

  [[nodiscard]] bool any() const noexcept {
    return secrets || has_certificates();
  }
};

/// OpenSSL's settings for both ends of all connections. Thread safe.
using tls_context = std::shared_ptr<ssl_ctx_st>;
/// The context for new connections, which a reload replaces. Null: no TLS.
using current_tls = std::shared_ptr<synchronized<tls_context>>;

/// Called on CAF's I/O thread with the peer's IP address and OpenSSL's error.
using handshake_failure_handler
  = std::function<void(const std::string& peer, const std::string& reason)>;

/// Loads the files for all connections, which use TLS 1.3. Both ends must
/// have a cluster secret or a certificate signed by the CA; host names are not
/// checked. Fails if a file is unusable, or if peers would reject this node's
/// certificate.
[[nodiscard]] expected<tls_context> load_tls(const tls_files& files);

} // namespace caucus
