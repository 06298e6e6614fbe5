// Tracks the certificates that the node has loaded, and notices renewed files.
#pragma once

#include "apps/caucusd/config/config.hpp"
#include "cluster/health/node_checker.hpp"
#include "support/synchronized.hpp"

namespace caucus::node {

struct certificate_file {
  cluster::loaded_certificate loaded;
  unix_ms earliest_expiry_ms = 0; // of any certificate in the file
};

/// The PEM files of one TLS context: the client port's, or the cluster links'.
/// Only `get` is thread safe.
class certificate_watch {
public:
  /// By the label of the metric: `client`, `cluster` or `cluster_ca`.
  using certificates = std::map<std::string, certificate_file>;

  /// These read the files, so call them just before TLS loads them.
  [[nodiscard]] static certificate_watch for_clients(const config& options);
  [[nodiscard]] static certificate_watch for_cluster(const config& options);

  /// Reads the files again. Returns whether they have changed since the last
  /// read.
  bool read();
  /// Whether a certificate that was last read is not valid yet.
  [[nodiscard]] bool is_premature(unix_ms now) const;
  /// Makes the next `read` report a change.
  void read_again() { content_hash_ = 0; }
  /// Call once TLS has accepted the files that were last read.
  void mark_loaded() { loaded_.set(read_); }
  [[nodiscard]] certificates get() const { return loaded_.get(); }

private:
  /// An empty path means that the option is not set.
  certificate_watch(std::map<std::string, std::filesystem::path> files,
                    std::filesystem::path key);

  std::map<std::string, std::filesystem::path> files_; // by label
  std::filesystem::path key_;
  std::size_t content_hash_ = 0;
  certificates read_;
  synchronized<certificates> loaded_;
};

} // namespace caucus::node
