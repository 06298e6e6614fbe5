// The actor that runs scheduled and manual cluster backups.
#pragma once

#include "actors/services/services.hpp"
#include "storage/backup/cipher.hpp"
#include "storage/backup/destination.hpp"
#include "storage/backup/former_destinations.hpp"
#include "storage/backup/policy.hpp"
#include "storage/files/object_store.hpp"
#include "storage/files/store_url.hpp"
#include "storage/rocks/database.hpp"

#include <filesystem>
#include <functional>
#include <optional>

namespace caucus {

/// The key, in the node's local metadata, of the time when this node
/// bootstrapped an empty cluster. A restored, recovered or repaired data
/// directory lacks it.
inline constexpr std::string_view fact_bootstrap_ms = "bootstrap_ms";

struct backup_deps {
  services_ptr services;
  cluster_id cluster;
  backups::destination destination;
  // If null, only manual backups to an explicit directory are possible.
  files::object_store_ptr target;
  backups::cipher key;
  bool allows_plaintext = false; // `--backup-key-file none`
  backups::policy rules;
  std::filesystem::path token_key; // signing key file in the data directory
  storage::node_store* facts;
  /// Measures the data directory's disk. Thread safe.
  std::function<std::optional<std::uint64_t>()> free_bytes;
  std::uint64_t min_free_bytes = 0;
  /// Nothing is ever deleted there. Each actor has its own objects.
  std::vector<std::shared_ptr<backups::former_destination>> formers{};

  /// Whether backups go to a bucket, and the operator has neither given a key
  /// nor declined one.
  [[nodiscard]] bool lacks_key() const {
    return files::is_bucket(destination.url) && !key.has_key()
           && !allows_plaintext;
  }
};

/// Runs for the node's lifetime on a dedicated thread, because backups block.
backup_actor spawn_backup(caf::actor_system& system, backup_deps deps);

} // namespace caucus
