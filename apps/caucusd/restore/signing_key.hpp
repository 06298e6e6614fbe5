// Finds the signing key (token.key) for a restored cluster, and verifies it.
#pragma once

#include "apps/caucusd/restore/restore.hpp"
#include "apps/caucusd/restore/restored_control.hpp"
#include "storage/restore/offline_store.hpp"

namespace caucus::node {

/// Why a restore stops if it has no signing key, and what to do about it.
[[nodiscard]] std::string describe_missing_key();

/// Where an unpacked backup has the differing keys of the cluster's other
/// backups, each in a subdirectory with that backup's name.
[[nodiscard]] inline std::filesystem::path
other_keys_directory(const std::filesystem::path& unpacked) {
  return unpacked / "other-keys";
}

/// The copies of `token.key` that a restore was given.
class signing_key_copies {
public:
  /// Throws std::runtime_error if `request.signing_key_file` is unreadable, or
  /// if there is no copy and the request does not accept that.
  explicit signing_key_copies(const recovery& request);

  [[nodiscard]] bool empty() const { return copies_.empty(); }

  struct choice {
    std::string key{};     // empty if there is none
    bool is_whole = false; // it decrypts every stored secret
  };

  /// Selects the copy that decrypts the most secrets in the restored data. The
  /// file has no checksum, so a majority breaks ties, and then the number of
  /// rotations. Throws std::runtime_error if that copy is wrong or outdated,
  /// unless the request accepts the losses.
  [[nodiscard]] choice choose(const storage::offline_store& store,
                              const restored_control& control) const;

private:
  struct copy {
    std::string key;
    std::string origin; // for messages
    bool is_from_backup = false;
  };

  void add(const std::filesystem::path& dir, bool is_backup);
  /// Replaces a damaged first key in `best` with the intact one from another
  /// backup. Returns advice if only an unrelated key decrypts more.
  [[nodiscard]] std::string repair(copy& best,
                                   const storage::offline_store& store,
                                   const restored_control& control) const;
  /// Returns whether `best` loses nothing. `unreadable` lists the secrets that
  /// it cannot decrypt. Throws like `choose`, and then adds `advice`.
  [[nodiscard]] bool accept(const copy& best, const std::string& unreadable,
                            const std::string& advice) const;
  /// Whether `one` includes the key that a backup has, or has the hash of.
  [[nodiscard]] bool is_vouched_for(const copy& one) const;

  const recovery& request_;
  std::vector<copy> copies_; // `signing_key_file` first
  std::vector<copy> others_; // see `other_keys_directory`
};

} // namespace caucus::node
