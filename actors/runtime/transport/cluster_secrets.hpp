// The secrets of `--cluster-secret-file`, as pre-shared keys of TLS 1.3.
#pragma once

#include <map>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

struct ssl_ctx_st;
struct ssl_st;

namespace caucus {

/// A node offers the first secret when it dials, and accepts each of them. Both
/// ends prove that they know it (RFC 8446, 2.2, with a key exchange). Thread
/// safe.
class cluster_secrets {
public:
  explicit cluster_secrets(std::string file) : file_(std::move(file)) {}

  /// Reads the file, and ends the connections whose secret is no longer in it.
  /// If the file is unusable or a secret is weak, changes nothing and returns
  /// one line for people.
  [[nodiscard]] std::string load();

  /// Makes `context` use the secrets. Call it after a successful `load`. This
  /// object must outlive the context. False: OpenSSL has failed.
  [[nodiscard]] bool attach(ssl_ctx_st* context);

  /// Call it for every TLS connection, before its socket closes.
  static void forget(const ssl_st* connection);

private:
  struct callbacks;

  /// Both parts are derived from a secret.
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
