// The certificate that a node shows to others, and the CA whose certificates it
// accepts.
#pragma once

#include <memory>
#include <string>

struct ssl_ctx_st;

namespace caucus {

/// Files in PEM. All three or none.
struct tls_files {
  std::string ca; // the cluster's own: its certificates prove a node
  std::string certificate;
  std::string key;

  [[nodiscard]] bool any() const noexcept {
    return !ca.empty() || !certificate.empty() || !key.empty();
  }
};

/// OpenSSL's settings for both ends of all connections. Thread safe.
using tls_context = std::shared_ptr<ssl_ctx_st>;

struct loaded_tls {
  tls_context context; // null: see error
  std::string error;   // one line for people
};

/// Reads the files once, for all connections. These use TLS 1.3, and both ends
/// must show a certificate of the CA, whatever its names. Fails if a file
/// cannot be used, or if other nodes would refuse the certificate now.
[[nodiscard]] loaded_tls load_tls(const tls_files& files);

} // namespace caucus
