// Chooses where backups go by default, and what may go to a bucket.
#include "storage/backup/destination.hpp"
#include "tests/storage/backup/shared_store.hpp"

#include <doctest/doctest.h>

#include <fstream>

namespace caucus::backups::destination_test {

using namespace fixtures;
namespace fs = std::filesystem;

struct machine {
  [[nodiscard]] fs::path make(const std::string& name) const {
    fs::create_directories(root / name);
    return root / name;
  }

  test::temp_dir dir;
  const fs::path root = fs::canonical(dir.path());
  destination_options node{.data = make("chat"), .cluster = cluster_id{1}};
};

TEST_CASE_FIXTURE(machine, "default backups lie beside the data directory") {
  CHECK(find_default_directory(make("chat/")) == root / "chat-backups");
  for (const auto* data : {"var/lib/caucus/data", "var/lib/caucus/restored"})
    CHECK(find_default_directory(make(data))
          == root / "var/lib/caucus/backups");
  fs::create_directory_symlink(node.data, root / "var/lib/caucus/link");
  CHECK(find_default_directory(root / "var/lib/caucus/link")
        == root / "chat-backups");
  CHECK(choose_destination(node).is_default());
  CHECK(fs::status(root / "chat-backups").permissions()
        == fs::perms::owner_all);
}

TEST_CASE_FIXTURE(machine, "default backups go to no place that is taken") {
  SUBCASE("a link") {
    fs::create_directory_symlink(make("trap"), root / "chat-backups");
  }
  SUBCASE("a file") {
    std::ofstream{root / "chat-backups"} << "notes";
  }
  SUBCASE("the data directory") {
    node.data = make("var/lib/caucus/backups");
  }
  CHECK(choose_destination(node).url == (node.data / "backups").string());
}

TEST_CASE_FIXTURE(machine, "an option that names the default is the default") {
  node.data = make("var/lib/caucus/data");
  for (const auto* to :
       {"var/lib/caucus/backups", "var/lib/caucus/data/../backups/"}) {
    node.backup_to = (root / to).string();
    CHECK(choose_destination(node).is_default());
  }
  for (const auto& to : {(root / "var/lib/caucus/other").string(),
                         std::string{"s3://backups"}, std::string{"none"}}) {
    node.backup_to = to;
    CHECK(!choose_destination(node).is_default());
    CHECK(choose_destination(node).url.empty() == (to == "none"));
  }
  CHECK(!exists(root / "var/lib/caucus/backups"));
}

TEST_CASE_FIXTURE(machine, "a cluster only continues default backups") {
  node.has_cluster_port = true;
  (void)make("chat-backups/cluster-2");
  CHECK(choose_destination(node).url.empty());
  (void)make("chat-backups/cluster-1");
  CHECK(choose_destination(node).is_default());
  CHECK(choose_destination(node).is_unset_in_cluster);
  node.backup_to = "none";
  CHECK(!choose_destination(node).is_unset_in_cluster);
}

TEST_CASE_FIXTURE(machine, "every former default directory is looked after") {
  using paths = std::vector<std::string>;
  const auto inside = make("chat/backups/cluster-1").parent_path();
  node.has_cluster_port = true;
  CHECK(choose_destination(node).url == (root / "chat-backups").string());
  CHECK(choose_destination(node).left_directories == paths{inside});
  node.backup_to = inside;
  CHECK(choose_destination(node).left_directories
        == paths{root / "chat-backups"});
  node.backup_to = "none";
  node.earlier_data = {root / "old", root / "chat"};
  (void)make("old-backups");
  CHECK(choose_destination(node).left_directories
        == paths{root / "chat-backups", inside, root / "old-backups"});
  std::ofstream{make("old/db") / "CURRENT"} << "MANIFEST-1";
  std::ofstream{root / "old/token.key"} << "the original of a copy";
  CHECK(choose_destination(node).left_directories
        == paths{root / "chat-backups", inside});
}

TEST_CASE_FIXTURE(shared_store, "only a used destination needs no key") {
  auto target = of(1);
  CHECK_THROWS(require_existing_plaintext(target));
  back_up(2, day, lineage{}, some_key());
  CHECK_THROWS(require_existing_plaintext(target));
  SUBCASE("by this cluster") {
    back_up(1, day, std::nullopt);
  }
  SUBCASE("by its predecessor") {
    back_up(3, day, std::nullopt);
  }
  CHECK_NOTHROW(require_existing_plaintext(target));
}

} // namespace caucus::backups::destination_test
