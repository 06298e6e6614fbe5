// A backup destination with several clusters, whose backups hold no data.
#pragma once

#include "storage/backup/lineage.hpp"
#include "support/utc_time.hpp"
#include "tests/fixtures/temp_dir.hpp"

namespace caucus::backups::fixtures {

inline constexpr unix_ms day = in_ms(std::chrono::days{1});

struct shared_store {
  [[nodiscard]] repository of(std::uint64_t cluster, cipher key = {}) const {
    return {store, cluster_id{cluster}, std::move(key)};
  }

  /// Writes the cluster's next manifest. Without `origin`, it does so as
  /// release 1.2 would.
  manifest back_up(std::uint64_t cluster, unix_ms at,
                   const std::optional<lineage>& origin,
                   cipher key = {}) const {
    auto target = of(cluster, std::move(key));
    const auto name = prefix_of(target.list_manifests().size() + 1)
                      + format_utc(at, name_time_format) + '0';
    manifest backup{.kept = {{name, at}}};
    if (origin)
      publish_lineage(target, *origin);
    target.write(path_of(shard_id{3}, {1, "chunk"}), "rows");
    target.write_manifest(backup);
    return backup;
  }

  test::temp_dir dir;
  files::object_store_ptr store = files::open_directory(dir.path().string());
};

inline cipher some_key() {
  return cipher{"q7Zk2vX9mB4tR8wLc1NfH6yJd3GsP0aUe5ViKoTxWbE"};
}

} // namespace caucus::backups::fixtures
