// Tests range deletion by comparing the results with those of a plain map.
#include "tests/fixtures/map_rows.hpp"

#include <doctest/doctest.h>

#include <map>
#include <random>
#include <string>
#include <vector>

namespace erase_range_test {

using namespace caucus;
using namespace caucus::storage;

namespace {

const std::vector<conv_id> groups{conv_id{"g:1"}, conv_id{"g:10"},
                                  conv_id{"g:2"}};

/// Members of a few groups, kept both in the tables and in a plain map from key
/// to read position.
struct members : test::machine_fixture {
  explicit members(std::uint32_t seed)
    : machine_fixture(shard_id{3}), random(seed) {}

  std::uint32_t pick(std::uint32_t count) { return random() % count; }
  const conv_id& group() { return groups[pick(3)]; }
  user_id user() { return user_id{std::string(1, "abcdefgh"[pick(8)])}; }

  void set(const conv_id& conv, const user_id& who) {
    const message_seq mark{++last};
    expected[keys.member(conv, who.value())] = mark;
    if (auto* row = view.member(keys, conv, who)) {
      row->row.delivered = row->row.read = mark;
      view.changed(*row);
    } else {
      view.put(keys.member(conv, who.value()),
               member_row{.user = who, .read = mark});
    }
  }

  void remove(const conv_id& conv, const user_id& who) {
    expected.erase(keys.member(conv, who.value()));
    if (auto* row = view.member(keys, conv, who))
      view.erase(*row);
  }

  void remove(const std::string& begin, const std::string& end) {
    expected.erase(expected.lower_bound(begin), expected.lower_bound(end));
    view.erase_range(begin, end);
  }

  void remove_some(const conv_id& conv) {
    const auto all = keys.member(conv);
    auto begin = keys.member(conv, user().value());
    auto end = keys.member(conv, user().value());
    if (begin < end)
      remove(begin, end);
    else
      remove(all, end_of(all));
  }

  void step() {
    switch (pick(8)) {
      case 0: remove_some(group()); break;
      case 1: remove(group(), user()); break;
      case 2: end_batch(); break;
      default: set(group(), user());
    }
  }

  void check() {
    for (const auto& conv : groups)
      for (const char name : std::string{"abcdefgh"}) {
        const user_id who{std::string(1, name)};
        const auto found = expected.find(keys.member(conv, who.value()));
        const auto* row = view.member(keys, conv, who);
        REQUIRE((row != nullptr) == (found != expected.end()));
        if (row != nullptr)
          REQUIRE(row->row.read == found->second);
      }
    std::vector<std::string> left;
    for (const auto& [key, mark] : expected)
      left.push_back(key);
    for (const std::size_t limit : {std::size_t{UINT32_MAX}, 3UZ, 1UZ}) {
      left.resize(std::min(left.size(), limit));
      REQUIRE(view.keys_in(keys.begin_of(data_table::member),
                           keys.end_of_table(data_table::member), limit)
              == left);
    }
  }

  std::mt19937 random;
  std::uint64_t last = 0;
  std::map<std::string, message_seq> expected;
};

} // namespace

TEST_CASE("deleted ranges, cached rows and later rows of a batch agree with a "
          "plain map") {
  for (std::uint32_t seed = 1; seed <= 50; ++seed) {
    CAPTURE(seed);
    members both{seed};
    for (int i = 0; i < 200; ++i) {
      both.step();
      if (both.pick(4) == 0)
        both.check();
    }
    both.end_batch();
    both.check();
    CHECK(both.rows.committed.size() == both.expected.size());
  }
}

TEST_CASE("a failed read of keys fails the batch") {
  members some{1};
  some.rows.fail_reads = true;
  CHECK(some.view
          .keys_in(some.keys.begin_of(data_table::member),
                   some.keys.end_of_table(data_table::member))
          .empty());
  CHECK_FALSE(some.view.status());
}

} // namespace erase_range_test
