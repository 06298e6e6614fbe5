// Tests that reads of uploads return the right bytes or an error, and what they
// cost.
#include "model/limits/file_checksums.hpp"
#include "storage/files/checked_reader.hpp"
#include "storage/files/checksums.hpp"
#include "tests/fixtures/temp_dir.hpp"

#include <doctest/doctest.h>

#include <fstream>
#include <random>
#include <thread>

namespace caucus::files::checked_reader_test {

constexpr auto block = limits::checksum_block_bytes;

struct memory_store final : object_store {
  memory_store() : object_store("memory") {}

  result put(const std::string& name, const local_file& source) override {
    const auto read = open_directory("/")->read(source.path, 0, source.size);
    return write(name, read.bytes);
  }
  result write(const std::string& name, const std::string& text) override {
    const std::lock_guard lock{mutex};
    objects[name] = text;
    return {};
  }
  result read(const std::string& name, std::uint64_t offset,
              std::size_t length) override {
    const std::lock_guard lock{mutex};
    if (!objects.contains(name))
      return {outcome::missing};
    const auto& all = objects[name];
    auto bytes = all.substr(std::min(offset, all.size()), length);
    bytes_read += bytes.size();
    if (bytes.size() >= block && std::exchange(garbles_once, false))
      bytes[0] ^= 1;
    return {.bytes = std::move(bytes)};
  }
  result remove(const std::string& name) override {
    objects.erase(name);
    return {};
  }
  result list(const std::string&, const std::string&,
              std::vector<std::string>&) override {
    return failure("not used");
  }

  std::mutex mutex;
  std::map<std::string, std::string> objects{{marker_name, "id 1"}};
  std::size_t bytes_read = 0;
  bool garbles_once = false;
};

struct stored_upload {
  stored_upload() { restart(); }

  void restart(bool stores_checksums = true) {
    store = std::make_shared<guarded_store>();
    store->publish({.stores = {{{"id"}, memory}},
                    .owner = "1",
                    .is_confirmed = true,
                    .stores_checksums = stores_checksums});
    reader.emplace(store, [this] { return now; });
  }

  local_file make_file(std::size_t size) {
    content.resize(size);
    for (std::size_t i = 0; i < size; i += 61)
      content[i] = static_cast<char>(random());
    const auto path = (dir.path() / "part").string();
    std::ofstream{path} << content;
    name = sha256_hex(content) + "-1";
    return {path, size, name.substr(0, sha256_digits)};
  }

  void upload(std::size_t size) {
    const auto file = make_file(size);
    REQUIRE(store->put(name, file).ok());
  }

  /// Fails the test if any wrong byte is returned.
  outcome read(std::size_t offset, std::size_t length) {
    const auto found = reader->read({name, content.size(), offset, length});
    const bool is_right
      = found.bytes == (found.ok() ? content.substr(offset, length) : "");
    REQUIRE(is_right);
    return found.code;
  }

  std::size_t measure_read(std::size_t offset, outcome wanted = outcome::done) {
    memory->bytes_read = 0;
    CHECK(read(offset, 100) == wanted);
    return memory->bytes_read;
  }

  std::string& object() { return memory->objects.at(name); }
  std::string& checksums() { return memory->objects[checksums_prefix + name]; }
  std::size_t draw(std::size_t below) { return random() % below; }

  void damage(std::string& bytes) {
    const auto kind = bytes.empty() ? 0 : draw(4);
    if (kind == 0)
      bytes.append(1 + draw(2 * block), '\0');
    else if (kind == 1)
      bytes.resize(draw(2) * draw(bytes.size()));
    else
      bytes[draw(bytes.size())] ^= static_cast<char>(1 << draw(8));
  }

  test::temp_dir dir;
  std::mt19937 random{1};
  std::shared_ptr<memory_store> memory = std::make_shared<memory_store>();
  std::shared_ptr<guarded_store> store;
  std::optional<checked_reader> reader;
  mono_ms now = 1;
  std::string name;
  std::string content;
};

TEST_CASE_FIXTURE(stored_upload, "no damage makes a read return wrong bytes") {
  for (int round = 0; round < 200; ++round) {
    CAPTURE(round);
    restart(draw(4) != 0);
    const auto edge = (1 + draw(17)) * block - 1 + draw(3);
    upload(draw(2) == 0 ? edge : 1 + draw(edge));
    if (draw(2) == 0)
      REQUIRE(read(0, 1) == outcome::done); // fills the cache
    const bool is_damaged = draw(4) != 0;
    if (is_damaged)
      damage(object());
    if (draw(3) == 0)
      damage(checksums());
    for (int i = 0; i < 4; ++i) {
      const auto offset = draw(content.size());
      const auto code = read(offset, 1 + draw(content.size() - offset));
      REQUIRE(
        (code == outcome::done || (is_damaged && code == outcome::damaged)));
    }
    REQUIRE(read(0, content.size())
            == (is_damaged ? outcome::damaged : outcome::done));
    REQUIRE(store->damage().names().size() == (is_damaged ? 1 : 0));
    REQUIRE(store->remove(name).ok());
    REQUIRE(store->damage().names().empty());
    REQUIRE(memory->objects.size() == 1);
  }
}

TEST_CASE_FIXTURE(stored_upload,
                  "a range costs only the blocks that it is in") {
  upload(64 * block);
  restart();
  CHECK(measure_read(40 * block + 5) < block + 1000);
  CHECK(measure_read(9 * block - 50) == 2 * block);
}

TEST_CASE_FIXTURE(stored_upload,
                  "a file without checksums is read whole once") {
  restart(false);
  upload(64 * block);
  CHECK(measure_read(0) > content.size());
  CHECK(measure_read(block) == block);
  CHECK(memory->objects.size() == 2);
  restart();
  memory->bytes_read = 0;
  std::atomic<int> successes{0};
  std::vector<std::jthread> downloads;
  for (int i = 0; i < 8; ++i)
    downloads.emplace_back([&] {
      successes += reader->read({name, content.size(), 0, 1}).ok();
    });
  downloads.clear();
  CHECK(successes == 8);
  CHECK(memory->bytes_read < 2 * content.size());
  restart();
  CHECK(measure_read(0) < 2 * block);
}

TEST_CASE_FIXTURE(stored_upload, "a damaged file fails until it is replaced") {
  upload(64 * block);
  object()[50 * block] ^= 1;
  CHECK(read(0, 1) == outcome::done);
  CHECK(read(50 * block, 1) == outcome::damaged);
  CHECK(measure_read(0, outcome::damaged) == 0);
  now += 60'000;
  CHECK(read(0, 1) == outcome::damaged);
  object() = content;
  now += 60'000;
  CHECK(read(50 * block, 1) == outcome::done);
  CHECK(store->damage().names().empty());
}

TEST_CASE_FIXTURE(stored_upload, "one wrong read raises no alarm") {
  for (const auto size : {block, 64 * block}) {
    upload(size);
    memory->garbles_once = true;
    CHECK(read(0, 1) == outcome::done);
    CHECK(store->damage().names().empty());
  }
}

TEST_CASE_FIXTURE(stored_upload, "a damaged partial upload is not stored") {
  const auto file = make_file(100);
  std::ofstream{file.path} << std::string(100, 'x');
  CHECK(store->put(name, file).code == outcome::damaged);
  CHECK(memory->objects.size() == 1);
}

TEST_CASE_FIXTURE(stored_upload, "checksums do not outlive their file") {
  store->save_checksums("deleted", "checksums");
  CHECK(memory->objects.size() == 1);
}

} // namespace caucus::files::checked_reader_test
