// Tests how nodes agree on a file store, migrate files and restore them, with
// real directories.
#include "storage/files/backup.hpp"
#include "storage/files/digest.hpp"
#include "storage/files/store_manager.hpp"
#include "tests/fixtures/temp_dir.hpp"

#include <doctest/doctest.h>

#include <fstream>

namespace caucus::files::store_manager_test {

namespace fs = std::filesystem;

std::string name_for(const std::string& text) {
  return sha256_hex(text) + "-1";
}

/// Simulates each node's file store actor and the control group. Node 0 is the
/// leader.
struct rig {
  struct member {
    std::shared_ptr<guarded_store> store;
    store_manager manager;
  };

  test::temp_dir dir;
  std::atomic<bool> stopping{false};
  cluster_id cluster{1};
  store_layout layout;
  std::map<std::uint16_t, member> nodes;

  std::string path(const std::string& name) const {
    return (dir.path() / name).string();
  }

  guarded_store& at(std::uint16_t node) { return *nodes.at(node).store; }

  void start(std::uint16_t node, const std::string& option = {}) {
    const auto store = std::make_shared<guarded_store>();
    const manager_options options{node_id{node}, cluster,
                                  path(std::to_string(node) + "/files"),
                                  option.empty() ? option : path(option)};
    nodes.erase(node);
    nodes.emplace(node, member{store, {options, store, stopping}});
  }

  void step(std::uint16_t node) {
    cluster_facts facts{.layout = layout, .leads = node == 0};
    facts.reports.emplace();
    for (const auto& [number, other] : nodes)
      if (number != node) {
        facts.others.insert(node_id{number});
        (*facts.reports)[node_id{number}] = other.store->view()->report;
      }
    layout = nodes.at(node).manager.step(facts);
  }

  void settle() {
    for (int round = 0; round < 10; ++round)
      for (const auto& node : nodes)
        step(node.first);
  }

  bool move(const std::string& to, bool takes_over = false) {
    return nodes.at(0)
      .manager.prepare_move({{path(to)}, takes_over}, layout)
      .ok();
  }

  bool put(guarded_store& store, const std::string& text) {
    const auto part = path(random_hex());
    std::ofstream{part} << text;
    return store.put(name_for(text), measure_file(part).value()).ok();
  }

  bool has(std::uint16_t node, const std::string& text) {
    const auto found = at(node).read(name_for(text), 0, 100);
    return found.ok() && found.bytes == text;
  }

  void begin_with_file(const std::string& option = {}) {
    start(0, option);
    settle();
    REQUIRE(put(at(0), "old"));
  }
};

TEST_CASE_FIXTURE(rig, "one node stores, reads and removes without an option") {
  begin_with_file();
  CHECK(put(at(0), "old"));
  CHECK(at(0).read(name_for("old"), 1, 1).bytes == "l");
  const auto temp_file
    = path("0/files/unfinished/" + name_for("old") + ".crash");
  std::ofstream{temp_file} << "ol";
  CHECK(at(0).remove(name_for("old")).ok());
  CHECK(at(0).remove(name_for("old")).ok());
  CHECK(at(0).read(name_for("old"), 0, 1).code == outcome::missing);
  CHECK(fs::is_empty(path("0/files/unfinished")));
}

TEST_CASE_FIXTURE(rig,
                  "a second node turns uploads off until there is --files") {
  begin_with_file();
  start(1);
  settle();
  CHECK(!put(at(0), "new"));
  CHECK(at(1).check_uploads_enabled().error() != "");
  CHECK(!at(1).remove(name_for("old")).ok());
  CHECK(has(0, "old"));
  start(0, "shared");
  settle();
  CHECK(has(1, "old"));
  CHECK(put(at(1), "new"));
}

TEST_CASE_FIXTURE(rig,
                  "a copy of the file store is not mistaken for the original") {
  begin_with_file("shared");
  fs::copy(path("shared"), path("copy"));
  start(1, "copy");
  settle();
  for (const auto& node : nodes) {
    auto& store = at(node.first);
    CHECK(store.check_uploads_enabled().error() != "");
    CHECK(!put(store, "new"));
    CHECK(!store.remove(name_for("old")).ok());
  }
  CHECK(!move("copy"));
  fs::create_symlink(path("shared"), path("mount"));
  start(1, "mount");
  settle();
  CHECK(put(at(0), "new"));
  CHECK(has(1, "new"));
}

TEST_CASE_FIXTURE(rig, "an unmounted network share does not count as empty") {
  begin_with_file("shared");
  fs::rename(path("shared"), path("away"));
  fs::create_directory(path("shared"));
  CHECK(!put(at(0), "new"));
  CHECK(!at(0).remove(name_for("old")).ok());
  CHECK(at(0).read(name_for("old"), 0, 1).code == outcome::failed);
  CHECK(!move("shared"));
  start(0, "shared");
  settle();
  CHECK(fs::is_empty(path("shared")));
}

TEST_CASE_FIXTURE(rig,
                  "a file migration survives restarts with the old option") {
  begin_with_file("first");
  std::ofstream{path("first/notes.txt")} << "not ours";
  const auto out_of_date = nodes.at(0).store;
  REQUIRE(move("second"));
  for (int restart = 0; restart < 3; ++restart) {
    const bool is_moving = layout.size() > 1;
    start(0, "first");
    step(0);
    CHECK(has(0, "old"));
    CHECK(put(at(0), "new"));
    CHECK(at(0).remove(name_for("new")).ok() != is_moving);
    CHECK(!put(*out_of_date, "late"));
    CHECK(out_of_date->read(name_for("old"), 0, 1).code == outcome::failed);
  }
  CHECK(layout.size() == 1);
  CHECK(!fs::exists(path("first/" + name_for("old"))));
  CHECK(fs::exists(path("first/notes.txt")));
  CHECK(!move("first"));
}

TEST_CASE_FIXTURE(
  rig, "a file migration waits for all nodes, and may get a new target") {
  start(1);
  begin_with_file("first");
  REQUIRE(move("second"));
  step(0);
  step(0);
  CHECK(fs::exists(path("first/" + name_for("old"))));
  REQUIRE(move("third"));
  settle();
  CHECK(layout.size() == 1);
  CHECK(fs::exists(path("third/" + name_for("old"))));
}

TEST_CASE_FIXTURE(rig, "a file migration reports a damaged file") {
  begin_with_file("first");
  REQUIRE(put(at(0), "twin"));
  REQUIRE(move("second"));
  fs::copy(path("first/" + name_for("twin")), path("second"));
  for (const auto* text : {"old", "twin"})
    std::ofstream{path("first/" + name_for(text))} << "bad";
  std::ofstream{path("first/checksums-" + name_for("old"))} << "any";
  settle();
  CHECK(layout.size() == 1);
  CHECK(at(0).damage().names() == std::vector{name_for("old")});
  CHECK(at(0).read(name_for("old"), 0, 9).bytes == "bad");
  CHECK(has(0, "twin"));
  CHECK(!fs::exists(path("first/checksums-" + name_for("old"))));
}

TEST_CASE_FIXTURE(rig, "a restore takes each file from an intact copy") {
  const auto name = name_for("text");
  for (const std::string copy : {"a", "b", "c"}) {
    fs::create_directory(path(copy));
    std::ofstream{path(copy + '/' + name)} << (copy == "b" ? "text" : "test");
    REQUIRE(copy_objects(path(copy), path("restored"), {}).ok());
  }
  CHECK(open_directory(path("restored"))->read(name, 0, 9).bytes == "text");
  CHECK(open_directory(path("a"))->read(name, 0, 9).bytes == "test");
}

TEST_CASE_FIXTURE(rig,
                  "a restored cluster leaves the files of the old one alone") {
  begin_with_file("shared");
  const auto live = nodes.at(0).store;
  bool has_copy = false;
  SUBCASE("as with a bucket, the backup has no files") {}
  SUBCASE("the backup has the files") {
    has_copy = true;
    fs::create_directory(path("backup"));
    fs::copy(path("shared"), path("backup/files"));
  }
  REQUIRE(restore_files({upload_source{path("backup")}}, path("0"), node_id{0},
                        layout)
            .ok());
  cluster = cluster_id{2};
  start(0, "shared");
  settle();
  CHECK(has(0, "old"));
  CHECK(at(0).remove(name_for("old")).ok() == has_copy);
  CHECK(put(at(0), "new") == has_copy);
  CHECK(live->read(name_for("old"), 0, 3).bytes == "old");
  CHECK(!move("shared"));
  REQUIRE(move("shared", true));
  settle();
  CHECK(put(at(0), "newer"));
  CHECK(!live->remove(name_for("old")).ok());
}

} // namespace caucus::files::store_manager_test
