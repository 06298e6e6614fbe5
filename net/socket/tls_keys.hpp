// Loads the certificate that clients see.
#pragma once

#include <memory>
#include <mutex>
#include <string>

struct ssl_ctx_st;

namespace caucus::net {

/// Paths of PEM files: the server's certificate, followed by the intermediate
/// ones up to a CA that clients trust, and its private key.
struct tls_files {
  std::string certificate; // empty: no TLS
  std::string key;
};

/// Adds OpenSSL's first error, which is the cause, to `problem`. Then empties
/// the error queue, or the next call would report the same errors again.
[[nodiscard]] std::string openssl_failure(const std::string& problem);

/// The OpenSSL context for new connections. Thread safe.
class tls_keys {
public:
  /// Reads the files, for new connections. Requires TLS 1.2 or newer, with
  /// forward secrecy. If the files cannot be used, returns one line for people
  /// and keeps the previous certificate.
  [[nodiscard]] std::string load(const tls_files& files);

  /// Null until `load` has succeeded once.
  [[nodiscard]] std::shared_ptr<ssl_ctx_st> get() const;

private:
  mutable std::mutex mutex_;
  std::shared_ptr<ssl_ctx_st> context_; // guarded by mutex_
};

} // namespace caucus::net
