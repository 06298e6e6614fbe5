// Tests the generic codec: values survive a round trip, also between older and
// newer releases, and invalid bytes are rejected.
#include "support/codec.hpp"

#include <doctest/doctest.h>

#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

namespace codec_test {

using namespace caucus;

namespace {

enum class colour : std::uint8_t {
  red = 1,
  green = 2,
  first = red,
  last = green
};
enum class size : std::uint8_t { small, large, last = large };

struct skipped {
  using never_encoded = void;
  int value = 0;
  bool operator==(const skipped&) const = default;
};

struct one_number {
  static constexpr unsigned wire_id = 7;
  std::uint32_t value = 0;
  bool operator==(const one_number&) const = default;
};

struct pair_of_words {
  static constexpr unsigned wire_id = 3;
  std::string a{};
  std::string b{};
  bool operator==(const pair_of_words&) const = default;
};

struct everything {
  bool flag = false;
  std::uint16_t small = 0;
  std::uint64_t big = 0;
  std::int32_t narrow = 0;
  std::int64_t wide = 0;
  colour paint = colour::red;
  size extent = size::small;
  std::string text{};
  std::vector<pair_of_words> items{};
  std::optional<std::string> maybe{};
  std::optional<bool> unsure{};
  std::variant<one_number, pair_of_words> either{};
  std::vector<std::pair<std::string, std::uint64_t>> pairs{};
  skipped here{};
  pair_of_words inner{};

  bool operator==(const everything&) const = default;
};

everything full() {
  return {true,
          0xffff,
          ~0ULL,
          std::numeric_limits<std::int32_t>::min(),
          std::numeric_limits<std::int64_t>::min(),
          colour::green,
          size::large,
          std::string("a\0b", 3),
          {{"a", "b"}, {}, {"c", std::string(300, 'x')}},
          "",
          false,
          pair_of_words{"d", "e"},
          {{"f", 1}, {"g", 300}},
          {},
          {std::string(20'000, 'y'), "z"}};
}

template <class T>
std::optional<T> read(std::string_view bytes) {
  T result{};
  if (!from_bytes(bytes, result))
    return std::nullopt;
  return result;
}

// `row_1` and `row_2` model one stored struct in an older and a newer release.
struct row_1 {
  std::string name{};
};
struct row_2 {
  std::string name{};
  std::vector<std::string> tags{};
  std::int64_t when = -7;
};
struct page_1 {
  std::vector<row_1> rows{};
  std::uint32_t more = 0;
};
struct page_2 {
  std::vector<row_2> rows{};
  std::uint32_t more = 0;
  std::optional<std::string> next = "none";
};

constexpr auto added_values(colour) {
  return std::array{added_value{colour::green, 6}};
}
struct of_version_3 {
  static constexpr version_number added_in = 3;
};
struct grown {
  colour paint = colour::red;
  std::optional<of_version_3> part{};
  std::string text{};
  std::uint32_t count = 0;

  static constexpr std::tuple added_fields{added_field{&grown::text, 4},
                                           added_field{&grown::count, 5}};
};

} // namespace

TEST_CASE("every kind of value survives a round trip") {
  CHECK(read<everything>(to_bytes(everything{})) == everything{});
  CHECK(read<everything>(to_bytes(full())) == full());
  for (std::int64_t number : {0, 1, -1, 63, 64, -64, -65, 1 << 20})
    CHECK(read<std::int64_t>(to_bytes(number)) == number);
}

TEST_CASE("small values take one byte") {
  CHECK(to_bytes(std::uint64_t{127}) == "\x7f");
  CHECK(to_bytes(std::uint64_t{128}) == "\x80\x01");
  CHECK(to_bytes(std::int64_t{-1}) == "\x01");
  CHECK(to_bytes(pair_of_words{"a", "bc"})
        == "\x05\x01"
           "a\x02"
           "bc");
}

TEST_CASE("a newer release reads what an older one wrote") {
  const auto page = read<page_2>(to_bytes(page_1{{{"a"}, {"b"}}, 3}));
  REQUIRE(page);
  REQUIRE(page->rows.size() == 2);
  CHECK(page->rows[1].name == "b");
  CHECK(page->rows[1].when == -7);
  CHECK(page->more == 3);
  CHECK(page->next == "none");
}

TEST_CASE("an older release reads what a newer one wrote") {
  const auto page = read<page_1>(
    to_bytes(page_2{{{"a", {"x", "y"}, 5}, {"b", {}, 6}}, 4, {}}));
  REQUIRE(page);
  REQUIRE(page->rows.size() == 2);
  CHECK(page->rows[1].name == "b");
  CHECK(page->more == 4);
}

TEST_CASE("a shared value is never null after reading") {
  using shared = std::shared_ptr<const std::string>;
  CHECK(**read<shared>(to_bytes(std::make_shared<const std::string>("a")))
        == "a");
  CHECK((*read<shared>(to_bytes(shared{})))->empty());
}

TEST_CASE("a reader can reject fields that only a newer release supports") {
  const auto accepts = [](const row_2& row) {
    const auto bytes = to_bytes(row);
    row_1 older;
    decoder from{bytes, true};
    from.get(older);
    return from.done();
  };
  CHECK(accepts({"a", {}, 0}));
  CHECK_FALSE(accepts({"a", {}, 1}));
  CHECK_FALSE(accepts({"a", {"x"}, 0}));
}

TEST_CASE("missing and additional bytes are refused") {
  auto sample = full();
  sample.inner = {"a", "b"};
  const auto bytes = to_bytes(sample);
  for (std::size_t size = 0; size < bytes.size(); ++size)
    CHECK_FALSE(read<everything>(std::string_view{bytes}.substr(0, size)));
  CHECK_FALSE(read<everything>(bytes + '\0'));
}

TEST_CASE("values outside their range are refused") {
  CHECK_FALSE(read<colour>(std::string_view{"\0", 1}));
  CHECK(read<colour>("\x01") == colour::red);
  CHECK(read<colour>("\x02") == colour::green);
  CHECK_FALSE(read<colour>("\x03"));
  CHECK(read<size>(std::string_view{"\0", 1}) == size::small);
  CHECK_FALSE(read<size>("\x02"));
  CHECK_FALSE(read<size>("\x80\x02")); // 256 must not become 0
  CHECK_FALSE(read<bool>("\x02"));
  CHECK_FALSE(read<std::uint16_t>("\x80\x80\x04"));
  CHECK_FALSE(read<std::int32_t>("\x80\x80\x80\x80\x10"));
  CHECK_FALSE(read<std::uint64_t>(std::string(10, '\xff')));
  CHECK_FALSE(read<std::variant<one_number>>(std::string_view{"\x02\0", 2}));
}

TEST_CASE("a false count is refused and reserves no memory") {
  const std::string huge = "\xff\xff\xff\xff\xff\xff\xff\xff\x7f";
  CHECK_FALSE(read<std::vector<everything>>(huge));
  CHECK_FALSE(read<std::string>(huge));
  std::vector<everything> items;
  CHECK_FALSE(from_bytes("\x7f" + std::string(127, '\x7f'), items));
  CHECK(items.capacity() <= 1);
}

TEST_CASE("an alternative is written with its id, whatever its position") {
  using one_order = std::variant<one_number, pair_of_words>;
  using other_order = std::variant<pair_of_words, one_number>;
  const auto bytes = to_bytes(one_order{one_number{5}});
  CHECK(bytes == "\x07\x01\x05");
  CHECK(read<other_order>(bytes) == other_order{one_number{5}});
  static_assert(
    !has_distinct_wire_ids(type_list<one_number, pair_of_words, one_number>{}));
}

TEST_CASE("a value needs the version of the newest thing that it uses") {
  CHECK(version_needed(grown{}) == first_version);
  CHECK(version_needed(grown{.paint = colour::green}) == 6);
  CHECK(version_needed(grown{.part = of_version_3{}}) == 3);
  CHECK(version_needed(grown{.text = "a"}) == 4);
  CHECK(version_needed(std::vector<grown>{{}, {.count = 1}, {}}) == 5);
}

} // namespace codec_test
