// Tracks the certificates that the node has loaded, and notices renewed files.
#pragma once

#include "apps/caucusd/config/config.hpp"
#include "cluster/health/node_checker.hpp"
#include "support/synchronized.hpp"

namespace caucus::node {

/// The PEM files of one TLS context: the client port's, or the cluster links'.
/// Only `get` is thread safe.
class certificate_watch {
public:
  /// By the label of the metric: `client`, `cluster` or `cluster_ca`.
  using certificates = std::map<std::string, cluster::loaded_certificate>;

  /// These read the files, so call them just before TLS loads them.
  [[nodiscard]] static certificate_watch for_clients(const config& options);
  [[nodiscard]] static certificate_watch for_cluster(const config& options);

  /// Reads the files again. Returns whether they have changed since the last
  /// read.
  bool read();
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
