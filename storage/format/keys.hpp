// Builds and parses the keys of all rows (docs/reference/storage_format.md).
// Numbers are big-endian with a fixed width, so keys sort by number. A name
// ends with a zero byte if more follows, and no name contains one. So a scan by
// prefix sees only one owner's rows.
#pragma once

#include "storage/format/records.hpp"
#include "support/version_marks.hpp"

#include <array>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>

namespace caucus::storage {

/// Tables of the column family `raft`. On disk: never renumber.
enum class raft_table : std::uint8_t {
  replica = 1,
  hard_state = 2,
  snapshot = 3,
  log = 4,
};

/// Tables of the column family `data`.
enum class data_table : std::uint8_t {
#define CAUCUS_TABLE(number, name, ...) name = (number),
#include "storage/format/table_list.hpp"
};

constexpr auto added_values(data_table) {
  return std::array{added_value{data_table::reserved_name, 3},
                    added_value{data_table::reaction, 3},
                    added_value{data_table::vote, 3},
                    added_value{data_table::pushed, 3},
                    added_value{data_table::mention, 3},
                    added_value{data_table::draft, 3},
                    added_value{data_table::logins, 3},
                    added_value{data_table::last_edit, 3},
                    added_value{data_table::large_group, 3}};
}

/// The rows that the directory lists: their table, and how their ids start.
inline constexpr std::array listed_ranges{
  std::pair{data_table::user, ""}, std::pair{data_table::conversation, "a:"},
  std::pair{data_table::conversation, "g:"}};

/// Each entry of a conversation's log is in one of these (`table_for`).
inline constexpr data_table entry_tables[]
  = {data_table::message, data_table::change};

/// Changes of messages have a table of their own, so that a page of messages
/// never steps over them.
[[nodiscard]] inline data_table table_for(const conv_entry& entry) {
  return entry.target() ? data_table::change : data_table::message;
}

/// Tables of the column family `node`. On disk: never renumber.
enum class node_table : std::uint8_t { schema = 1, fact = 2, purge_mark = 3 };

/// The end of the range of keys that start with `begin`. `begin` must end with
/// the zero byte after the owner's name, as `data_keys::member(conv)`
/// does. The next owner's keys come later.
[[nodiscard]] std::string end_of(std::string begin);

/// Keys of one shard's log.
class raft_keys {
public:
  explicit raft_keys(shard_id shard) : shard_(shard) {}

  std::string replica() const { return table(raft_table::replica); }
  std::string hard_state() const { return table(raft_table::hard_state); }
  std::string snapshot() const { return table(raft_table::snapshot); }
  std::string entry(log_index index) const;
  /// After every entry of the shard.
  std::string entries_end() const { return end_of(table(raft_table::log)); }

private:
  std::string table(raft_table which) const;

  shard_id shard_;
};

/// In a key: a name that has no type of its own.
using key_text = std::string_view;

/// In a key: a seq that a zero byte follows, as if it were a name.
struct terminated_seq {
  terminated_seq(message_seq seq) : seq(seq) {}
  message_seq seq;
};

/// One name or number of a key.
struct key_part {
  key_part(key_text name) : name(name), is_terminated(true) {}
  key_part(terminated_seq part) : key_part(part.seq) { is_terminated = true; }
  template <class Rep, class Tag>
  key_part(const strong_id<Rep, Tag>& id) : key_part(id.value()) {}
  template <class Number>
  requires std::is_integral_v<Number> || std::is_enum_v<Number>
  key_part(Number number)
    : number(static_cast<std::uint64_t>(number)), number_bytes(sizeof(Number)) {
  }

  key_text name{};
  std::uint64_t number = 0;
  std::size_t number_bytes = 0;
  bool is_terminated = false; // by a zero byte, unless the key ends here
};

/// The parts of a table's key, written as the parameters of a function.
template <class Function>
struct key_layout;

template <class... Parts>
struct key_layout<void(Parts...)> {
  static constexpr std::size_t size = sizeof...(Parts);

  /// `given` must have the declared type, but plain text may stand for a name.
  template <std::size_t Index, class Given>
  static key_part make_part(const Given& given) {
    using declared = std::tuple_element_t<Index, std::tuple<Parts...>>;
    if constexpr (std::is_convertible_v<const Given&, key_text>) {
      static_assert(std::is_constructible_v<declared, std::string>);
      return key_text{given};
    } else {
      static_assert(std::is_convertible_v<Given, declared>);
      return key_part(static_cast<const declared&>(given));
    }
  }
};

template <data_table Table>
struct table_types;

#define CAUCUS_TABLE(number, name, row_type, key, ...)                         \
  template <>                                                                  \
  struct table_types<data_table::name> {                                       \
    using row = row_type;                                                      \
    using layout = key_layout<void key>;                                       \
  };
#include "storage/format/table_list.hpp"

/// A whole key. Only a `Row` can be read or written with it.
template <class Row>
struct row_key : std::string {
  explicit row_key(std::string bytes) : std::string(std::move(bytes)) {}
};

/// Keys of one generation of one shard's tables.
class data_keys {
public:
  explicit data_keys(shard_id shard,
                     data_generation generation = first_generation)
    : shard_(shard), generation_(generation) {}

  /// With all parts of the table's key, returns a `row_key`. With fewer,
  /// returns the prefix of all keys that begin with these.
  template <data_table Table, class... Parts>
  auto of(const Parts&... parts) const {
    using layout = typename table_types<Table>::layout;
    constexpr bool is_whole = sizeof...(Parts) == layout::size;
    using result
      = std::conditional_t<is_whole, row_key<typename table_types<Table>::row>,
                           std::string>;
    return [&]<std::size_t... Index>(std::index_sequence<Index...>) {
      return result(
        join(Table, {layout::template make_part<Index>(parts)...}, is_whole));
    }
    (std::index_sequence_for<Parts...>{});
  }

  // `member(conv, user)` is short for `of<data_table::member>(conv, user)`.
#define CAUCUS_TABLE(number, name, ...)                                        \
  auto name(const auto&... parts) const {                                      \
    return of<data_table::name>(parts...);                                     \
  }
#include "storage/format/table_list.hpp"

  /// `table`: one of `entry_tables`.
  row_key<conv_entry> entry(data_table table, const conv_id& conv,
                            message_seq seq) const;

  /// The first possible key of a table, and the key after its last one.
  std::string begin_of(data_table which) const {
    return join(which, {}, false);
  }
  std::string end_of_table(data_table which) const {
    return end_of(begin_of(which));
  }
  /// The first possible key of this generation. All its keys start with it.
  std::string begin() const;
  /// After every row of this generation.
  std::string end() const {
    return data_keys{shard_, data_generation{generation_.value() + 1}}.begin();
  }

private:
  std::string join(data_table table, std::initializer_list<key_part> parts,
                   bool is_whole) const;

  shard_id shard_;
  data_generation generation_;
};

/// The row that holds a shard's applied index and generation.
[[nodiscard]] std::string shard_state_key(shard_id shard);

/// The range of a shard's keys in the column families `data` and `raft`: from
/// `shard_begin` up to, but not including, `shard_end`.
[[nodiscard]] std::string shard_begin(shard_id shard);
[[nodiscard]] std::string shard_end(shard_id shard);

[[nodiscard]] std::string schema_key();
[[nodiscard]] std::string fact_key(std::string_view name);
[[nodiscard]] std::string purge_mark_key(shard_id shard);

/// The table that a key of `data` belongs to. Empty if the key is too short.
[[nodiscard]] std::optional<data_table> table_of(std::string_view key) noexcept;

/// The shard and generation of a key of `data`. Empty if it is too short.
[[nodiscard]] std::optional<std::pair<shard_id, data_generation>>
generation_of(std::string_view key) noexcept;

/// The two bytes at the end of a key (a node, a shard).
[[nodiscard]] std::uint16_t last_small_of(std::string_view key) noexcept;

/// The eight bytes at the end of a key (a message's seq, an outbox row).
[[nodiscard]] std::uint64_t last_number_of(std::string_view key) noexcept;

/// The id at the end of a key in an index of files.
[[nodiscard]] file_id last_file_of(std::string_view key);

/// What follows `begin` in a key that starts with it, for example the user.
[[nodiscard]] std::string_view rest_of(std::string_view key,
                                       std::string_view begin) noexcept;

} // namespace caucus::storage
