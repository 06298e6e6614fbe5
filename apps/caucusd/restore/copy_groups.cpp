// Copies Raft groups from the restore sources that a plan has selected.
#include "apps/caucusd/restore/copy_groups.hpp"

#include "apps/caucusd/restore/restore.hpp"
#include "storage/restore/offline_store.hpp"
#include "storage/restore/shard_patch.hpp"
#include "support/stop_with.hpp"

#include <algorithm>
#include <map>

namespace caucus::node {

namespace {

class group_copier {
public:
  group_copier(const restore_plan& plan, storage::database& to,
               storage::repair_report& losses)
    : plan_(plan), to_(to), store_(to), losses_(losses) {}

  void copy(shard_id shard) {
    const auto& source = *plan_.source_of(shard);
    const auto& damage = source.replicas[shard.value()].damage;
    store_.copy_tables(open_source(source), shard);
    storage::shard_patch patch{to_, shard, damage.gaps, losses_};
    if (!damage.gaps.empty())
      fill_gaps(shard, source, patch);
    patch.repair();
    patch.apply([&](const storage::log_sink& take) {
      store_.copy_log(open_source(*plan_.log_source_of(shard)), shard, take);
    });
  }

private:
  storage::database& open_source(const source_store& source) {
    auto& db = opened_[&source];
    if (!db)
      db = open_backup_copy(source.database);
    return *db;
  }

  void fill_gaps(shard_id shard, const source_store& damaged,
                 storage::shard_patch& patch) {
    const auto replica_in = [shard](const source_store* source) -> const auto& {
      return source->replicas[shard.value()];
    };
    const auto& own = replica_in(&damaged);
    const auto is_current = [&](const source_store* other) {
      const auto& replica = replica_in(other);
      return replica.last_command <= own.log.applied
             && own.last_command <= replica.log.applied
             && replica.damage.losses.empty() && !replica.damage.is_unreliable;
    };
    // A doubtful row is better than none, but a placeholder is not.
    const auto is_usable = [&](const source_store::replica& replica) {
      return !replica.damage.is_unreliable
             || (replica.damage.losses.empty()
                 && replica.last_command <= own.log.applied);
    };
    std::vector<const source_store*> donors;
    for (const auto& other : plan_.sources())
      if (const auto& replica = replica_in(&other);
          &other != &damaged && replica.log.applied != log_index{}
          && is_usable(replica))
        donors.push_back(&other);
    std::ranges::stable_sort(donors, std::greater{}, [&](const auto* other) {
      return std::tuple{is_current(other),
                        !replica_in(other).damage.is_unreliable,
                        replica_in(other).last_command};
    });
    for (const auto* other : donors) {
      auto& db = open_source(*other);
      patch.fill({db.handles(), storage::offline_store{db}.keys(shard),
                  replica_in(other).damage.gaps, is_current(other)});
    }
  }

  const restore_plan& plan_;
  storage::database& to_;
  storage::offline_store store_;
  storage::repair_report& losses_;
  std::map<const source_store*, std::unique_ptr<storage::database>> opened_;
};

} // namespace

void copy_groups(const restore_plan& plan, shard_id first, shard_id last,
                 storage::database& to, storage::repair_report& losses,
                 const std::function<void()>& on_copied) {
  // Go source by source, so that few databases are open at once.
  for (const auto& source : plan.sources()) {
    group_copier copier{plan, to, losses};
    for (auto i = first.value(); i <= last.value(); ++i) {
      if (plan.source_of(shard_id{i}) != &source)
        continue;
      try {
        copier.copy(shard_id{i});
      } catch (const std::runtime_error& why) {
        stop_with(source.dir.string() + ": " + shard_label(i) + why.what());
      }
      on_copied();
    }
  }
  storage::trace_lost_rows(to.handles(), losses);
}

} // namespace caucus::node
