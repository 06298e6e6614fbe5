// Loads the TLS certificate for the client port.
#pragma once

#include "support/expected.hpp"

#include <memory>
#include <mutex>
#include <string>

struct ssl_ctx_st;

namespace caucus::net {

/// Paths of the PEM certificate chain (leaf first) and its private key.
struct tls_files {
  std::string certificate; // empty: no TLS
  std::string key;
};

/// Returns `problem` followed by OpenSSL's first queued error, which is the
/// root cause. Clears the error queue, so that errors are not reported twice.
[[nodiscard]] std::string openssl_failure(const std::string& problem);

/// The OpenSSL context for new connections. Thread safe.
class tls_keys {
public:
  /// Loads the certificate and key for new connections, which require TLS 1.2
  /// or later with forward secrecy. On failure, keeps the previous certificate.
  expected<void> load(const tls_files& files);

  /// Null until `load` has succeeded once.
  [[nodiscard]] std::shared_ptr<ssl_ctx_st> get() const;

private:
  mutable std::mutex mutex_;
  std::shared_ptr<ssl_ctx_st> context_; // guarded by mutex_
};

} // namespace caucus::net
