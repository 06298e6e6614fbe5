// Writes, prunes and unpacks backups of a real database, with crashes and with
// other writers at each step.
#include "model/files/store_layout.hpp"
#include "model/limits.hpp"
#include "model/limits/backups.hpp"
#include "model/snowflake.hpp"
#include "storage/backup/compression.hpp"
#include "storage/backup/disk_reserve.hpp"
#include "storage/backup/expiry.hpp"
#include "storage/backup/lineage.hpp"
#include "storage/backup/pruning.hpp"
#include "storage/backup/unpack.hpp"
#include "storage/backup/writer.hpp"
#include "storage/files/digest.hpp"
#include "storage/files/orphans.hpp"
#include "storage/format/first_epoch.hpp"
#include "storage/restore/offline_store.hpp"
#include "support/memory_guard.hpp"
#include "support/utc_time.hpp"
#include "tests/fixtures/temp_dir.hpp"
#include "tests/storage/store_fixture.hpp"

#include <doctest/doctest.h>

#include <condition_variable>
#include <map>
#include <random>
#include <ranges>

namespace caucus::backups::writer_test {

const user_id ann{"ann"};
const conv_id group{"g:1"};

/// Whether an unencrypted object contains `text`, with or without compression.
bool contains(std::string_view box, std::string_view text) {
  const auto content = box.substr(std::min<std::size_t>(32, box.size()));
  return decompress(content, 1 << 24).value_or(std::string{box}).find(text)
         != text.npos;
}

struct memory_store final : files::object_store {
  memory_store() : object_store("memory") {}

  files::result put(const std::string&, const files::local_file&) override {
    return files::failure("backups do not use it");
  }
  files::result read(const std::string& name, std::uint64_t offset,
                     std::size_t length) override {
    before_read();
    const std::lock_guard lock{reading};
    step(name);
    if (!objects.contains(name))
      return {files::outcome::missing};
    const auto& bytes = objects[name];
    return {.bytes = bytes.substr(std::min<std::size_t>(offset, bytes.size()),
                                  length)};
  }
  files::result remove(const std::string& name) override {
    step(name);
    objects.erase(name);
    return {};
  }
  files::result write(const std::string& name,
                      const std::string& text) override {
    step(name);
    objects[name] = text;
    return {};
  }
  files::result list(const std::string& directory, const std::string& prefix,
                     std::vector<std::string>& names) override {
    step(directory);
    for (auto at = objects.lower_bound(directory + prefix);
         at != objects.end() && at->first.starts_with(directory + prefix); ++at)
      names.push_back(at->first.substr(directory.size()));
    return {};
  }

  /// Counts one object store operation, and calls `interrupt` when `steps_left`
  /// reaches zero. Operations on idle shards do not count.
  void step(const std::string& name) {
    if ((name.find("shard-") == name.npos
         || name.find(directory_of(shard_of(group))) != name.npos)
        && --steps_left == 0)
      interrupt();
  }

  [[nodiscard]] bool has_text(std::string_view text) const {
    return std::ranges::any_of(objects, [text](const auto& object) {
      return contains(object.second, text);
    });
  }

  std::map<std::string, std::string> objects;
  int steps_left = 0;
  std::function<void()> interrupt;
  std::function<void()> before_read = [] {};
  std::recursive_mutex reading; // a restore reads from several threads
};

struct memory_uploads final : files::file_store {
  files::result put(const std::string&, const files::local_file&) override {
    return files::failure("backups do not use it");
  }
  files::result read(const std::string& name, std::uint64_t,
                     std::size_t) override {
    before_read();
    if (!objects.contains(name))
      return {files::outcome::missing};
    return {.bytes = objects[name]};
  }
  files::result remove(const std::string&) override {
    return files::failure("backups do not use it");
  }
  [[nodiscard]] expected<void> check_uploads_enabled() const override {
    return {};
  }

  std::map<std::string, std::string> objects;
  std::function<void()> before_read = [] {};
};

struct rig {
  rig() {
    commit(shard_of(ann), create_user{ann});
    commit(shard_of(group),
           create_conversation{group, conv_kind::group, ann, "", {ann}, 1});
  }

  void commit(shard_id shard, const command& change) {
    const auto entry
      = test::entry_of(db->state().applied(shard).value() + 1, 1, {change});
    const log_write job{.shard = shard, .entries = {entry}};
    const storage::apply_request request{shard, {entry}};
    std::vector<std::vector<storage::applied_entry>> applied;
    REQUIRE(db->log().write({&job, 1}));
    REQUIRE(db->writer().apply({&request, 1}, applied));
    REQUIRE(applied.at(0).at(0).results.at(0).error == errc::none);
  }

  void say(const std::string& text) {
    append_message message;
    message.conv = group;
    message.from = ann;
    message.id = snowflake::make(++now, node_id{0}, 0);
    message.cid = std::to_string(now);
    message.body = text;
    commit(shard_of(group), message);
  }

  /// Sends 10 kB that cannot be compressed.
  void say_noise() {
    std::string text(10'000, '\0');
    for (auto& byte : text)
      byte = static_cast<char>(random());
    say(text);
  }

  void upload(const std::string& bytes) {
    const auto sha256 = files::sha256_hex(bytes);
    const auto id = make_file_id(shard_of(group), node_id{}, sha256);
    commit(shard_of(group), begin_file{{id, ann, group, bytes.size()}, true});
    commit(shard_of(group), start_storing{id, sha256, now});
    commit(shard_of(group), finish_storing{id, now});
    uploads.objects[object_name(id, sha256)] = bytes;
  }

  /// Deletes the first upload as a user would, and collects its garbage.
  void delete_upload() {
    const auto name = uploads.objects.begin()->first;
    commit(shard_of(group),
           cancel_file{files::parse_object_name(name).value(), ann, now});
    uploads.objects.erase(name);
  }

  void delete_group_and_purge() {
    commit(shard_of(group), delete_conversation{group, ann, true, now});
    commit(shard_of(group), start_purge{now});
    REQUIRE(db->state().jobs(shard_of(group)).purge_through != log_index{});
  }

  shard_index newest_index() {
    const auto shard = shard_of(group);
    return target.load<shard_index>(shard, newest().shards[shard.value()]);
  }

  void cut_log() {
    const log_write job{.shard = shard_of(group),
                        .compact_to = db->state().applied(shard_of(group))};
    REQUIRE(db->log().write({&job, 1}));
  }

  /// `frozen` receives the source's snapshots.
  source make_source(std::optional<storage::frozen_store>& frozen) {
    const auto freeze = [&](manifest& next) {
      next.token_key += "signs tokens";
      frozen.emplace(*db);
      return std::set<shard_id>{};
    };
    const auto read = [&](const storage::frozen_query& query) {
      if (query.shard == shard_of(group))
        before_read();
      storage::frozen_page page;
      if (!frozen->read(query, page))
        FAIL("cannot read");
      return page;
    };
    return {read, uploads, [this] { return backup_ms; }, [] {}, freeze};
  }

  /// Takes a backup. Returns the number of bytes uploaded.
  std::uint64_t back_up(std::uint16_t node = 0) {
    const auto before = target.sent_bytes();
    std::optional<storage::frozen_store> frozen;
    const manifest new_manifest{.writer = node_id{node},
                                .format = {version, limits::shard_count}};
    const auto backup = write_backup(target, make_source(frozen), new_manifest,
                                     rules, background);
    prune(target, backup.written, rules, [] {});
    return target.sent_bytes() - before;
  }

  manifest newest() {
    return target.load_newest(target.list_manifests()).value();
  }

  void check_kept() {
    for (const auto& backup : newest().kept)
      check_objects(target, shard_of(group),
                    target.load<manifest>(manifests_directory + backup.name)
                      .shards.at(shard_of(group).value()));
  }

  static std::string rows_of(storage::database& from) {
    const storage::frozen_store frozen{from};
    std::string rows;
    for (storage::frozen_page page; !page.rows.complete; rows += page.rows.rows)
      REQUIRE(frozen.read({shard_of(group), {}, page.rows.last + '\0'}, page));
    return rows;
  }

  struct restored {
    std::string rows{};
    std::vector<std::string> losses{};
    std::set<std::string> uploads{};
    log_index applied{};
  };

  restored restore(const std::function<void(const damage&)>& on_damage
                   = [](const damage&) {}) {
    const test::temp_dir dir;
    const auto copy = test::open_in_memory();
    restored result;
    unpack(target, newest(), *copy, dir.path(),
           {on_damage, [&](auto& line) { result.losses.push_back(line); }});
    result.rows = rows_of(*copy);
    result.applied = copy->state().applied(shard_of(group));
    for (const auto& file : std::filesystem::directory_iterator{dir.path()})
      if (files::parse_object_name(file.path().filename().string()))
        result.uploads.insert(file.path().filename().string());
    return result;
  }

  bool restores_same_rows() {
    const auto result = restore();
    return result.rows == rows_of(*db) && result.losses.empty();
  }

  std::string& stored(const object_ref& object) {
    return store->objects.at("cluster-1/" + path_of(shard_of(group), object));
  }

  std::unique_ptr<storage::database> db = test::open_in_memory();
  std::shared_ptr<memory_store> store = std::make_shared<memory_store>();
  repository target{store, cluster_id{1}, {}};
  memory_uploads uploads;
  policy rules{.keep = 1};
  std::optional<background_fulls> background;
  unix_ms now = snowflake::epoch_ms;
  unix_ms backup_ms = 0;
  version_number version = newest_version;
  std::function<void()> before_read = [] {};
  std::minstd_rand random{1};
};

TEST_CASE_FIXTURE(rig, "only new data is uploaded, even after log compaction") {
  for (int i = 0; i < 600; ++i)
    say_noise();
  CHECK(back_up() > 6'000'000);
  CHECK(back_up() < 3000);
  say("one more");
  CHECK(back_up() < 4000);
  CHECK(restores_same_rows());
  say("and another");
  cut_log();
  CHECK(back_up() < 2'000'000);
  CHECK(restores_same_rows());
}

TEST_CASE_FIXTURE(
  rig, "backups stay intact after a crash or a concurrent writer at any step") {
  struct crash {};
  const auto back_up_new_base = [this](std::uint16_t node) {
    say("text");
    cut_log();
    back_up(node);
  };
  SUBCASE("a crash") {
    store->interrupt = [] { throw crash{}; };
  }
  SUBCASE("a writer that loses the tie") {
    store->interrupt = [&] { back_up_new_base(0); };
  }
  SUBCASE("a writer that overtakes") {
    store->interrupt = [&] {
      for (int i = 0; i < 3; ++i)
        back_up_new_base(2);
    };
  }
  back_up();
  for (int step = 1; store->steps_left <= 0; ++step) {
    CAPTURE(step);
    say("text");
    store->steps_left = step;
    try {
      back_up(1);
    } catch (const crash&) {
    } catch (const damage&) { // the other writer pruned the parent backup
    }
    const auto left = std::exchange(store->steps_left, 0);
    check_kept();
    back_up();
    store->steps_left = left;
  }
  store->steps_left = 0;
  CHECK(restores_same_rows());
  back_up_new_base(0);
  back_up();
  CHECK(target.list_manifests().size() == 2);
  CHECK(target.list(directory_of(shard_of(group))).size() == 3); // one chunk
}

/// Every full backup after the first runs in the background.
struct impatient_rig : rig {
  impatient_rig() {
    for (int i = 0; i < 120; ++i) // two pages
      say_noise();
    back_up();
    background.emplace();
  }

  /// Writes the pending full backup, and calls `meanwhile` before each read.
  void write_pending(const std::function<void()>& meanwhile = [] {}) {
    const auto shard = shard_of(group);
    std::optional<storage::frozen_store> frozen;
    auto from = make_source(frozen);
    from.read = [&, read = from.read](const storage::frozen_query& query) {
      meanwhile();
      return read(query);
    };
    repository own{store, cluster_id{1}, {}};
    background->finished[shard] = std::make_shared<full_backup>(
      write_full(own, from, shard, newest().shards[shard.value()]));
  }

  /// Takes a backup, which must restore everything unless it announces a gap.
  void back_up_and_restore() {
    back_up();
    check_kept();
    const auto result = restore();
    if (std::ranges::count(newest().behind, shard_of(group)) > 0) {
      CHECK(result.losses.size() == 1);
      CHECK(result.applied >= complete_through);
      return;
    }
    complete_through = result.applied;
    CHECK(result.losses.empty());
    CHECK(bool{result.rows == rows_of(*db)});
    CHECK(
      std::ranges::equal(result.uploads, uploads.objects | std::views::keys));
  }

  log_index complete_through; // the end of the last complete backup
};

TEST_CASE_FIXTURE(
  impatient_rig,
  "backups finish during a slow full backup, which then drops deleted text") {
  upload("a deleted file");
  say("an old message");
  back_up();
  delete_upload();
  backup_ms += rules.full_interval_ms();
  back_up_and_restore();
  REQUIRE(newest_index().pending);
  int finished = 0;
  write_pending([&] {
    upload("file " + std::to_string(++finished));
    for (int i = 0; i < 2; ++i) { // enough for pruning to reach the new chunks
      say("a new message");
      back_up_and_restore();
      CHECK(newest().is_complete());
    }
  });
  CHECK(finished >= 3);
  CHECK(store->has_text("a deleted file"));
  back_up_and_restore();
  CHECK_FALSE(newest_index().pending);
  rules.keep_daily = 0;
  back_up();
  back_up();
  CHECK_FALSE(store->has_text("a deleted file"));
}

TEST_CASE_FIXTURE(
  impatient_rig, "text that is purged during a full backup needs another one") {
  rules.keep_daily = 0;
  back_up();
  say("a secret");
  back_up();
  delete_group_and_purge();
  for (back_up(); newest_index().pending; back_up())
    write_pending();
  back_up();
  CHECK_FALSE(store->has_text("a secret"));
}

TEST_CASE_FIXTURE(impatient_rig,
                  "a shard that keeps losing its log still makes progress") {
  const auto lose_log = [this] {
    say("text");
    cut_log();
    back_up_and_restore();
  };
  lose_log();
  const auto first_gap = db->state().applied(shard_of(group));
  write_pending();
  const auto finished = std::exchange(background->finished, {});
  lose_log();
  background->finished = finished;
  back_up_and_restore();
  CHECK(restore().applied == first_gap);
  write_pending();
  back_up_and_restore();
  CHECK(newest().is_complete());
}

TEST_CASE("every backup restores, whatever happens around full backups in the "
          "background") {
  for (unsigned seed = 1; seed <= 6; ++seed) {
    CAPTURE(seed);
    impatient_rig at;
    at.rules.keep_daily = seed % 2;
    std::minstd_rand random{seed};
    const auto act = [&] {
      at.say("text");
      switch (random() % 8) {
        case 0: at.upload(std::to_string(random())); break;
        case 1:
          if (!at.uploads.objects.empty())
            at.delete_upload();
          break;
        case 2: at.cut_log(); break;
        case 3: at.backup_ms += at.rules.full_interval_ms(); break;
        case 4: at.background->finished.clear(); break; // a crash
        default: break;
      }
      if (random() % 2 == 0)
        at.back_up_and_restore();
    };
    for (int step = 0; step < 10; ++step) {
      act();
      if (at.newest_index().pending && random() % 2 == 0)
        at.write_pending(act);
    }
    at.back_up();
    if (at.newest_index().pending)
      at.write_pending();
    at.back_up_and_restore();
    CHECK(at.newest().is_complete());
  }
}

TEST_CASE_FIXTURE(rig, "a restore downloads several shards at once") {
  back_up();
  const auto backup = newest();
  std::mutex mutex;
  std::condition_variable has_arrived;
  std::size_t arrived = 0;
  bool is_concurrent = true;
  store->before_read = [&] { // the first reads return only together
    std::unique_lock lock{mutex};
    ++arrived;
    has_arrived.notify_all();
    is_concurrent = is_concurrent
                    && has_arrived.wait_for(lock, std::chrono::minutes{1},
                                            [&] { return arrived >= 4; });
  };
  const test::temp_dir dir;
  unpack(target, backup, *test::open_in_memory(), dir.path(), {});
  CHECK(is_concurrent);
}

TEST_CASE_FIXTURE(rig,
                  "the next backup repairs a lost object, and reports it") {
  back_up();
  const auto shard = shard_of(group);
  const auto index = newest_index();
  target.remove(
    path_of(shard, target.load<object_list>(shard, index.rows).at(0)));
  CHECK(!restores_same_rows());
  CHECK_THROWS_AS(back_up(), damage);
  CHECK(restores_same_rows());
}

TEST_CASE_FIXTURE(rig, "a backup builds on the uncompressed objects of 1.0.0") {
  version = version_1_0;
  say(std::string(10'000, 'x'));
  back_up();
  const auto directory = directory_of(shard_of(group));
  for (const auto& name : target.list(directory)) {
    const auto bytes = target.read(directory + name);
    target.remove(directory + name);
    target.write(directory + name, bytes);
  }
  const auto before = newest_index();
  version = oldest_served_version;
  back_up();
  say(std::string(10'000, 'y'));
  CHECK(back_up() < 4000);
  CHECK(newest_index().rows == before.rows);
  CHECK(newest().format.version == oldest_served_version);
  CHECK(restores_same_rows());
}

TEST_CASE("decompression rejects oversized and truncated objects") {
  const std::string text(1000, 'x');
  const auto frame = compress(text);
  CHECK(decompress(frame, 1000) == text);
  CHECK(decompress(compress(""), 0) == "");
  CHECK(!decompress(frame, 999));
  CHECK(!decompress(frame + frame, 2000));
  for (std::size_t i = 0; i < frame.size(); ++i)
    CHECK(!decompress(frame.substr(0, i), 1000));
}

TEST_CASE_FIXTURE(rig, "a purge does not force a full backup") {
  say("text");
  back_up();
  delete_group_and_purge();
  back_up();
  CHECK_FALSE(newest_index().log.empty());
  CHECK(restores_same_rows());
}

TEST_CASE_FIXTURE(rig, "deleted text leaves an idle shard's backups in time") {
  constexpr auto day = in_ms(std::chrono::days{1});
  unix_ms outage = 0;
  SUBCASE("with regular backups") {}
  SUBCASE("after an outage") {
    outage = 13 * day;
  }
  say("regretted");
  back_up();
  delete_group_and_purge();
  back_up();
  CHECK(store->has_text("regretted"));
  for (backup_ms = outage; backup_ms < 15 * day; backup_ms += day / 2)
    back_up();
  CHECK(!store->has_text("regretted"));
  CHECK(restores_same_rows());
}

TEST_CASE_FIXTURE(rig,
                  "a shard's index stays small as log segments are added") {
  for (int i = 0; i < 70; ++i) {
    say("text");
    back_up();
  }
  CHECK(newest_index().log_lists.size() == 1);
  CHECK(newest_index().log.size() == 5);
  CHECK(restores_same_rows());
}

TEST_CASE_FIXTURE(rig, "a full backup resumes after its snapshot is revoked") {
  for (int i = 0; i < 600; ++i)
    say_noise();
  int reads = 0;
  before_read = [&] {
    if (++reads != 6 && reads != 12)
      return;
    say("meanwhile");
    throw snapshot_lost{"revoked"};
  };
  CHECK(back_up() < 9'000'000);
  CHECK(reads > 12);
  CHECK(restores_same_rows());
  before_read = [] { throw snapshot_lost{"revoked"}; };
  CHECK_THROWS_AS(back_up(), snapshot_lost);
}

TEST_CASE_FIXTURE(rig, "a diverged log causes a new full backup") {
  say("lost");
  back_up();
  db = rig{}.db;
  say("other");
  say("text");
  back_up();
  CHECK(restores_same_rows());
  back_up();
  CHECK(newest().kept.at(1).name.starts_with(prefix_of(1)));
}

TEST_CASE_FIXTURE(
  rig,
  "objects are verified in rotation, and corrupt ones are uploaded again") {
  rules.keep = 100;
  say("rots");
  back_up();
  for (auto& [name, bytes] : store->objects)
    if (contains(bytes, "rots"))
      bytes.clear();
  CHECK(!restores_same_rows());
  for (std::size_t i = 0; i < limits::raft_group_count; ++i)
    back_up();
  CHECK(restores_same_rows());
}

TEST_CASE_FIXTURE(rig,
                  "no backup builds on an object that a restore rejected") {
  rules.keep = 1000;
  upload("in the file list");
  back_up();
  upload("in the index");
  for (std::size_t i = 0; i < limits::backup_inline_segments_max + 2; ++i) {
    say("text");
    back_up();
  }
  const auto shard = shard_of(group);
  const auto index = newest_index();
  object_list objects{newest().shards[shard.value()],
                      index.rows,
                      target.load<object_list>(shard, index.rows).at(0),
                      index.log_lists.at(0),
                      index.log.at(0),
                      index.files,
                      index.new_files.at(0).pieces.at(0)};
  target.for_each_file(shard, index.files, [&](const stored_file& file) {
    objects.push_back(file.pieces.at(0));
  });
  const auto intact = store->objects;
  for (const auto& object : objects) {
    CAPTURE(&object - objects.data());
    store->objects = intact;
    target = {store, cluster_id{1}, {}};
    stored(object).pop_back();
    const auto result
      = restore([this](auto& found) { target.record_damage(found); });
    // Those lists are rebuilt from the objects that they name.
    CHECK(result.losses.empty()
          == (object == index.rows || object == index.log_lists.at(0)));
    back_up();
    CHECK(restores_same_rows());
    const auto replaced = newest_index().rows;
    back_up();
    CHECK(newest_index().rows == replaced);
    CHECK(target.list_damage().empty());
  }
}

TEST_CASE_FIXTURE(rig, "pruning records a missing object") {
  rules.keep = 100;
  back_up();
  const auto shard = shard_of(group);
  const auto chunk = path_of(
    shard, target.load<object_list>(shard, newest_index().rows).at(0));
  target.remove(chunk);
  CHECK_THROWS_AS(prune(target, newest(), {.keep = 1}, [] {}), damage);
  CHECK(target.list_damage() == path_set{chunk});
}

TEST_CASE_FIXTURE(rig, "a restore keeps what precedes the damage") {
  rules.keep = 100;
  back_up();
  say("kept");
  backup_ms = now + 60'000;
  back_up();
  const auto kept = rows_of(*db);
  const auto kept_until = format_utc(backup_ms, "%Y-%m-%d %H:%M:%S UTC");
  backup_ms += 60'000;
  say("lost");
  SUBCASE("a log segment") {
    back_up();
    const auto segment = newest_index().log.back();
    say("depends on the lost segment");
    back_up();
    stored(segment).clear();
  }
  SUBCASE("the index") {
    back_up();
    stored(newest().shards[shard_of(group).value()]).clear();
  }
  SUBCASE("a chunk of a new full backup") {
    cut_log();
    back_up();
    stored(target.load<object_list>(shard_of(group), newest_index().rows).at(0))
      .clear();
  }
  const auto result = restore();
  CHECK(result.rows == kept);
  REQUIRE(result.losses.size() == 1);
  CHECK(result.losses[0]
        == "shard " + std::to_string(shard_of(group).value())
             + " loses the changes after " + kept_until);
}

TEST_CASE_FIXTURE(rig, "an upload that is deleted during a backup is no loss") {
  SUBCASE("in a full backup") {}
  SUBCASE("in an incremental backup") {
    back_up();
  }
  upload("one");
  upload("two");
  uploads.before_read = [this] {
    if (uploads.objects.size() == 2)
      delete_upload();
  };
  back_up();
  CHECK(uploads.objects.size() == 1);
  CHECK(newest().missing_files == 0);
  CHECK(restores_same_rows());

  upload("three");
  uploads.objects.clear();
  back_up();
  CHECK(newest().lost_files == 1);
  CHECK(newest().is_complete());
}

TEST_CASE_FIXTURE(rig, "a pinned backup is not pruned until the pin expires") {
  back_up();
  const auto first = newest();
  const auto shard = shard_of(group);
  const auto index = first.shards.at(shard.value());
  const backup_pin pin{target, first.name(), backup_ms};
  for (int i = 0; i < 3; ++i) {
    say("text");
    cut_log();
    back_up();
  }
  CHECK_NOTHROW(check_objects(target, shard, index));
  backup_ms += in_ms(limits::backup_pin_time);
  back_up();
  CHECK_THROWS_AS(check_objects(target, shard, index), damage);
  CHECK(target.list(manifests_directory) == target.list_manifests());
}

TEST_CASE("a large file list is read item by item, and must be complete") {
  repository target{std::make_shared<memory_store>(), cluster_id{1}, {}};
  const object_ref object{1, "hash"};
  const auto path = path_of(shard_id{}, object);
  std::vector<std::size_t> sizes;
  const auto note
    = [&](const stored_file& file) { sizes.push_back(file.name.size()); };
  file_list listed(2);
  listed[0].name.assign(2 * memory_check_bytes, 'a');
  listed[1].name = "b";
  target.write(path, encode_list(listed));
  target.for_each_file(shard_id{}, object, note);
  CHECK(sizes == std::vector<std::size_t>{2 * memory_check_bytes, 1});
  target.write(path, "\x01"); // a count without its item
  CHECK_THROWS(target.for_each_file(shard_id{}, object, note));
  CHECK(sizes.size() == 2);
}

TEST_CASE_FIXTURE(rig, "a corrupt erasure list is rebuilt") {
  commit(shard_of(ann), remove_user{ann, removal_mode::erase, now});
  back_up();
  store->objects.lower_bound("cluster-1/erasures/")->second = "damaged";
  back_up();
  CHECK(target.load_erasures().at(0).user == ann);
}

TEST_CASE_FIXTURE(rig, "new erasures do not replace a corrupt erasure list") {
  back_up();
  const auto list = store->objects.lower_bound("cluster-1/erasures/");
  SUBCASE("corrupt") {
    list->second = "damaged";
  }
  SUBCASE("lost") {
    store->objects.erase(list);
  }
  CHECK_THROWS_AS(target.add_erasures({{ann}}, false), damage);
  CHECK(!target.has_erasures());
}

TEST_CASE_FIXTURE(rig, "each backup publishes where its cluster comes from") {
  back_up();
  CHECK(load_lineage(target) == lineage{});
  storage::offline_store restored{*db};
  restored.put(restored.keys(shard_id{0}).setting(storage::setting_first_epoch),
               storage::setting_record{"1"});
  back_up();
  CHECK(load_lineage(target) == lineage{.has_unknown_origin = true});
  const former_cluster former{cluster_id{7}, "name", 1, true};
  commit(control_shard,
         set_setting{std::string{setting_lineage}, extend_lineage("", former)});
  background.emplace();
  back_up();
  CHECK(load_lineage(target) == lineage{{former}, false, rules.retention_ms()});
}

TEST_CASE_FIXTURE(rig, "an unencrypted backup contains no signing key") {
  back_up();
  commit(
    control_shard,
    set_setting{std::string{setting_files},
                encode_layout({{"id", {"s3://chat", "KEY-ID", "SECRET"}}})});
  back_up();
  CHECK(store->has_text("s3://chat"));
  for (const auto* text : {"KEY-ID", "SECRET", "signs tokens"})
    CHECK(!store->has_text(text));
}

TEST_CASE_FIXTURE(rig, "the default directory holds the signing key") {
  target.may_hold_signing_key = true;
  back_up();
  CHECK(newest().token_key == "signs tokens");
  target.may_hold_signing_key = false;
  back_up();
  CHECK(newest().token_key.empty());
}

TEST_CASE_FIXTURE(rig, "a backup that runs out of space can be discarded") {
  back_up();
  const auto before = store->objects;
  for (int i = 0; i < 300; ++i)
    say_noise();
  const auto end = target.sent_bytes() + 2'000'000;
  target.before_write = [&](std::size_t bytes) {
    if (target.sent_bytes() + bytes > end)
      throw no_space{};
  };
  CHECK_THROWS_AS(back_up(), no_space);
  CHECK(store->objects.size() > before.size());
  discard_unfinished(target);
  CHECK((store->objects == before));
}

TEST_CASE_FIXTURE(
  rig, "an encrypted backup keeps the signing keys of the previous one") {
  target = {store, cluster_id{1},
            cipher{"q7Zk2vX9mB4tR8wLc1NfH6yJd3GsP0aUe5ViKoTxWbE"}};
  back_up();
  back_up();
  CHECK(newest().token_key == "signs tokenssigns tokens");
  CHECK(!store->has_text("signs tokens"));
}

TEST_CASE(
  "an encrypted object decrypts only if intact, at its path and with its key") {
  const std::vector keys{cipher{},
                         cipher{"q0Zt7c_Lw2VhN8xKfB-3mYdRu5JpEa9GsT1oXiC6kHw"},
                         cipher{"Xe4Rk9-bM1uWq7LzC0hTy_5NfJa8DsVg2PoK6iBn3cA"}};
  for (const auto& key : keys) {
    const auto box = key.seal("path", "plain text");
    CHECK((box.find("plain text") == box.npos) == key.has_key());
    for (const auto& other : keys)
      CHECK((other.open("path", box) == "plain text") == (&other == &key));
    CHECK(!key.open("other", box));
    for (std::size_t i = 0; i < box.size(); ++i) {
      auto flipped = box;
      flipped[i] ^= 1;
      CHECK(!key.open("path", flipped));
      CHECK(!key.open("path", box.substr(0, i)));
    }
  }
  CHECK_THROWS(cipher{std::string(64, 'a')});
}

} // namespace caucus::backups::writer_test
