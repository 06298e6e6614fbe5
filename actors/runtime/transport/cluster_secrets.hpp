// Uses the secrets in `--cluster-secret-file` as TLS 1.3 pre-shared keys.
#pragma once

#include "support/expected.hpp"

#include <map>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

struct ssl_ctx_st;
struct ssl_st;

namespace caucus {

/// A node uses the first secret for outgoing connections, and accepts any of
/// the secrets on incoming ones. Both ends prove possession of the secret (PSK
/// with key exchange, RFC 8446, section 2.2). Thread safe.
class cluster_secrets {
public:
  explicit cluster_secrets(std::string file) : file_(std::move(file)) {}

  /// Reloads the file, and closes connections whose secret was removed. If the
  /// file is unusable or a secret is weak, fails and changes nothing.
  expected<void> load();

  /// Makes `context` use the secrets. Call it after a successful `load`. This
  /// object must outlive the context. Returns false if OpenSSL fails.
  [[nodiscard]] bool attach(ssl_ctx_st* context);

  /// Stops tracking which secret a connection uses. Call this for every TLS
  /// connection, before its socket closes.
  static void forget(const ssl_st* connection);

private:
  struct callbacks;

  /// A TLS pre-shared key and its identity, both derived from a cluster secret.
  struct shared_key {
    std::string identity; // travels unencrypted
    std::string bytes;
  };

  const std::string file_;
  std::mutex mutex_;
  std::vector<shared_key> keys_;
  std::map<int, std::string> identities_; // by socket
};

} // namespace caucus
