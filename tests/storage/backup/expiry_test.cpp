// Each condition for deleting a former cluster's backups must hold.
#include "storage/backup/expiry.hpp"
#include "storage/backup/pruning.hpp"
#include "tests/storage/backup/shared_store.hpp"

#include <doctest/doctest.h>

namespace caucus::backups::expiry_test {

using namespace fixtures;

/// Cluster 2 was restored from the newest backup of cluster 1 on day 10.
struct restored : shared_store {
  restored() {
    back_up(1, day, scheduled);
    formers = {
      {cluster_id{1}, back_up(1, 2 * day, scheduled).name(), 10 * day, true}};
  }

  expiry judge(unix_ms now = 19 * day) {
    back_up(2, now, lineage{formers}, some_key());
    return judge_former(of(2, some_key()), cluster_id{1}, rules, now);
  }

  policy rules;
  const lineage scheduled{.retention_ms = rules.retention_ms()};
  std::vector<former_cluster> formers;
};

TEST_CASE_FIXTURE(restored, "the retention period counts from the restore") {
  CHECK(judge(18 * day) == expiry::pending);
  CHECK(judge() == expiry::due);
}

TEST_CASE_FIXTURE(restored, "backups that may be the last copy never expire") {
  SUBCASE("the restore lost data") {
    formers[0].is_whole = false;
  }
  SUBCASE("a later restore lost data") {
    formers.insert(formers.begin(), {cluster_id{3}, "name", 11 * day, false});
  }
  SUBCASE("an older backup was restored") {
    formers[0].backup = of(1).list_manifests().front();
  }
  SUBCASE("a recovery used no backup") {
    formers[0].backup.clear();
  }
  SUBCASE("the cluster is unrelated") {
    formers[0].cluster = cluster_id{3};
  }
  SUBCASE("the former cluster went on") {
    back_up(1, 11 * day, scheduled);
  }
  SUBCASE("the former cluster tries to back up") {
    of(1).write(path_of(shard_id{9}, {3, "chunk"}), "rows");
  }
  SUBCASE("they are one-off backups") {
    publish_lineage(of(1), {});
  }
  SUBCASE("release 1.2 wrote them") {
    of(1).remove(lineage_path);
  }
  CHECK(judge(999 * day) == expiry::never);
}

TEST_CASE_FIXTURE(restored, "an ancestor's backups expire too") {
  formers.insert(formers.begin(), {cluster_id{3}, "name", 11 * day, true});
  CHECK(judge() == expiry::due);
}

TEST_CASE_FIXTURE(restored, "the longer of both retention periods applies") {
  SUBCASE("the copy keeps less") {
    rules = {.keep = 1, .keep_daily = 0};
  }
  SUBCASE("the copy keeps more") {
    publish_lineage(of(1), {.retention_ms = 1});
  }
  CHECK(judge(18 * day) == expiry::pending);
}

TEST_CASE_FIXTURE(restored, "a running restore delays the expiry") {
  auto former = of(1);
  const backup_pin pin{former, formers[0].backup, 19 * day};
  CHECK(judge() == expiry::pending);
  CHECK(judge(21 * day) == expiry::due);
}

TEST_CASE_FIXTURE(restored, "an interrupted deletion continues") {
  auto former = of(1);
  former.add_erasures({}, true);
  int steps = 0;
  CHECK(!remove_cluster(former, [&] { return ++steps < 2; }));
  CHECK(judge() == expiry::due);
  CHECK(!remove_cluster(former, [this] {
    store->kept().update([](auto& kept) { ++kept.refusals; }); // as if locked
    return true;
  }));
  CHECK(judge() == expiry::due);
  CHECK(remove_cluster(former, [] { return true; }));
  CHECK(!exists(dir.path() / "cluster-1"));
  CHECK(repository::find_clusters(store) == std::vector{cluster_id{2}});
  CHECK(judge() == expiry::never);
}

TEST_CASE_FIXTURE(restored, "backups expire in a destination that was left") {
  auto left = of(1);
  CHECK(judge_left(left, rules, 10 * day) == expiry::pending);
  CHECK(judge_left(left, rules, 11 * day) == expiry::due);
  publish_lineage(left, {});
  CHECK(judge_left(left, rules, 11 * day) == expiry::never);
}

} // namespace caucus::backups::expiry_test
