// The backups of one cluster in a folder or bucket.
#pragma once

#include "storage/backup/cipher.hpp"
#include "storage/backup/format.hpp"
#include "storage/files/object_store.hpp"

#include <optional>
#include <stdexcept>

namespace caucus::backups {

/// The store works, but an object is missing or damaged.
struct damage : std::runtime_error {
  damage(const std::string& object, bool missing)
    : runtime_error(object + (missing ? " is missing" : " is damaged")),
      is_missing(missing) {}

  bool is_missing;
};

inline constexpr const char* manifests_folder = "backups/";
inline constexpr const char* erasures_folder = "erasures/";
inline constexpr const char* claim_path = "claim";

[[nodiscard]] std::string folder_of(shard_id shard);
[[nodiscard]] std::string path_of(shard_id shard, const object_ref& object);
/// Begins the names of all that this backup sends. They sort by the number.
[[nodiscard]] std::string prefix_of(std::uint64_t number);
/// In hex, as `caucus admin status` shows it.
[[nodiscard]] std::string cluster_text(cluster_id cluster);

/// Reaches nothing outside its cluster's folder. Paths are relative to that.
class repository {
public:
  repository(files::object_store_ptr store, cluster_id cluster, cipher key);

  /// The clusters that have a backup in `store`.
  [[nodiscard]] static std::vector<cluster_id>
  find_clusters(const files::object_store_ptr& store);

  [[nodiscard]] cluster_id cluster() const noexcept { return cluster_; }
  [[nodiscard]] const cipher& key() const noexcept { return key_; }
  [[nodiscard]] std::uint64_t sent_bytes() const noexcept { return sent_; }

  void write(const std::string& path, std::string_view bytes);
  void remove(const std::string& path);
  /// The names in `folder`, sorted, without that of a folder's drafts.
  [[nodiscard]] std::vector<std::string> list(const std::string& folder,
                                              const std::string& prefix = {});

  /// These three throw `damage`. `T` is a type of format.hpp.
  [[nodiscard]] std::string read(const std::string& path);
  template <class T>
  [[nodiscard]] T load(const std::string& path);
  template <class T>
  [[nodiscard]] T load(shard_id shard, const object_ref& object) {
    return object.number == 0 ? T{} : load<T>(path_of(shard, object));
  }

  /// The names of all manifests, the oldest first.
  [[nodiscard]] std::vector<std::string> list_manifests();

  /// The newest of these that is not damaged. Nothing if `names` is empty.
  /// Throws if none can be read, as with a wrong key.
  [[nodiscard]] std::optional<manifest>
  load_newest(const std::vector<std::string>& names);

  /// All that any backup has found. Throws `damage` if there is no list.
  [[nodiscard]] erasure_list load_erasures();
  [[nodiscard]] bool has_erasures();
  /// Replaces the lists that it has read by a new one, so two nodes may call it
  /// at the same time. Drops a damaged one.
  void add_erasures(const erasure_list& found);

private:
  [[nodiscard]] std::string describe(const std::string& path) const;

  files::object_store_ptr store_;
  cluster_id cluster_;
  std::string root_;
  cipher key_;
  std::uint64_t sent_ = 0;
};

} // namespace caucus::backups
