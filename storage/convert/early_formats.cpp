// Decodes the rows and Raft commands of schemas 4 and 6.
#include "storage/convert/early_formats.hpp"

#include "storage/format/checksum.hpp"
#include "storage/format/records.hpp"
#include "support/bytes.hpp"
#include "support/codec.hpp"

#include <type_traits>
#include <utility>

namespace caucus::storage {

namespace {

/// The first byte of schema 4's rows and batches, and of schema 6's batches.
constexpr char fixed_width_version = 1;
constexpr char varint_version = 2;

/// Reads the fields of schema 4. After the first invalid one, `done` is false.
class fixed_width_reader {
public:
  explicit fixed_width_reader(std::string_view bytes) : in_(bytes) {}

  [[nodiscard]] bool done() const { return is_valid_ && in_.done(); }

  /// Reads the leading fields of a struct, until the input ends.
  template <class Struct>
  void get_prefix(Struct& x, bool is_first_in_key = false) {
    with_fields(x, [&](auto& first, auto&... rest) {
      if (!is_first_in_key)
        get(first);
      ((in_.done() ? void() : get(rest)), ...);
    });
  }

  void get_all(auto&... fields) { (get(fields), ...); }

  template <class T>
  void get(T& x) {
    if constexpr (std::is_enum_v<T>) {
      const auto byte = static_cast<char>(in_.u8());
      is_valid_ &= from_bytes({&byte, 1}, x); // checks the range
    } else if constexpr (std::is_same_v<T, bool>) {
      x = in_.u8() != 0;
    } else if constexpr (std::is_integral_v<T>) {
      x = static_cast<T>(sizeof(T) == sizeof(std::uint64_t) ? in_.u64()
                                                            : in_.u32());
    } else if constexpr (strong_id_type<T>) {
      typename T::rep value{};
      get(value);
      x = T{std::move(value)};
    } else {
      is_valid_ = false; // schema 4 has no field of this type
    }
  }

  template <class T>
  void get(std::vector<T>& x) {
    for (auto count = in_.u32(); count > 0 && in_.ok() && is_valid_; --count)
      get(x.emplace_back());
  }

  /// An absent value is stored too, after its flag.
  template <class T>
  void get(std::optional<T>& x) {
    const bool has_value = in_.u8() != 0;
    get(x.emplace());
    if (!has_value)
      x.reset();
  }

  void get(std::string& x) { x = in_.bytes(); }
  void get(reaction_row& x) { get_all(x.text, x.users); }
  void get(ended_token& x) { get_all(x.hash, x.expires_ms); }
  void get(token_rule& x) { get_all(x.epoch, x.since_ms, x.ended); }
  void get(push_device& x) {
    get_all(x.device, x.kind, x.target, x.key, x.auth);
  }
  void get(early_entry& x) {
    get_all(x.kind, x.id, x.from, x.ordinal);
    if (x.kind == early_entry_kind::message)
      get_all(x.cid, x.body, x.mentions, x.changed, x.reactions);
    else
      get_all(x.target, x.text, x.on, x.users, x.role);
  }

private:
  byte_reader in_;
  bool is_valid_ = true;
};

template <class Row>
constexpr bool has_early_key_field
  = is_alternative<Row,
                   type_list<conversation_row, member_row, user_row,
                             membership_row, credentials_row, early_entry>>;

template <class Row>
bool decode_fixed_width_row(std::string_view value, Row& row) {
  const auto fields = unseal(value, fixed_width_version);
  if (!fields)
    return false;
  fixed_width_reader from{*fields};
  if constexpr (is_alternative<Row, type_list<early_entry, replica_id>>)
    from.get(row);
  else
    from.get_prefix(row, has_early_key_field<Row>);
  return from.done();
}

template <class Row>
bool decode_varint_row(std::string_view value, Row& row) {
  if constexpr (is_alternative<Row, type_list<early_entry, early_log_entry>>) {
    const auto fields = unseal(value, varint_version);
    decoder from{fields.value_or(""), true};
    from.get_last<has_early_key_field<Row> ? 1 : 0>(row);
    return fields && from.done();
  } else {
    return decode(value, row);
  }
}

// -- commands that are no prefix of a current one -----------------------------

struct early_change_people {
  conv_id conv{};
  user_id from{};
  std::vector<user_id> users{};
  bool add = true;
  message_id id{};
  unix_ms ts = 0;
  bool privileged = false;
};

struct early_set_contact {
  user_id user{};
  user_id contact{};
  bool on = true;
};

struct early_set_device {
  user_id user{};
  push_device device{};
  bool on = true;
};

struct early_import {
  conv_id conv{};
  std::vector<early_entry> messages{};
  bool privileged = false;
};

/// Collects the current commands for the old commands of one batch.
class command_translator {
public:
  explicit command_translator(early_schema schema) : schema_(schema) {}

  /// `kind` is the command's position in the old builds' variant. Returns false
  /// if the command is corrupt.
  bool translate(std::uint64_t kind, std::string_view fields) {
    switch (kind) {
      case 0: return read<create_user>(fields);
      case 1: return read<set_last_seen>(fields);
      case 3: return read<create_conversation>(fields);
      case 4: return read<append_message>(fields);
      case 5: return read<advance_mark>(fields);
      case 11: return read<set_setting>(fields);
      case 12: return read<edit_message>(fields);
      case 13: return read<react_message>(fields);
      case 14: return read<early_change_people>(fields);
      case 15: return read<set_roles>(fields);
      case 16: return read<update_conversation>(fields);
      case 17: return read<early_set_contact>(fields);
      case 19: return read<end_token>(fields);
      case 20: return read<set_password>(fields);
      case 21: return read<early_set_device>(fields);
      case 26: return read<choose_status>(fields);
      case 27: return read<pin_message>(fields);
      case 28: return read<put_user>(fields);
      case 29: return read<delete_conversation>(fields);
      case 31: return read<early_import>(fields);
      // The others maintain the outbox and the copies that it delivers (2, 6,
      // 18, 22), the list of nodes (7 to 10), queued pushes (23, 24), the daily
      // write quota (25) and the event feed (30).
      default: return kind <= 31;
    }
  }

  [[nodiscard]] std::vector<command> take() { return std::move(commands_); }

private:
  template <class Command>
  bool read(std::string_view fields) {
    Command old;
    bool is_valid = false;
    if (schema_ == early_schema::fixed_width) {
      fixed_width_reader from{fields};
      from.get_prefix(old);
      is_valid = from.done();
    } else {
      decoder from{fields, true};
      from.get_last(old);
      is_valid = from.done();
    }
    if (is_valid)
      add(std::move(old));
    return is_valid;
  }

  void keep(auto current) { commands_.emplace_back(std::move(current)); }
  void add(auto unchanged) { keep(std::move(unchanged)); }

  void add(set_last_seen old) {
    old.status = presence_status::offline; // no connection survives
    keep(std::move(old));
  }

  void add(put_user old) {
    old.by_operator = true; // every admin could change every account
    keep(std::move(old));
  }

  void add(create_conversation old) {
    const bool adds_peer
      = old.kind == conv_kind::direct && old.members.size() > 1;
    if (adds_peer)
      old.members = {old.creator};
    keep(old);
    if (adds_peer) // an import, even an empty one, makes both users members
      keep(import_messages{old.conv, {}, true});
  }

  void add(edit_message old) {
    if (old.body.empty())
      keep(delete_message{old.conv, old.from, old.target, old.id, old.ts,
                          old.privileged});
    else
      keep(std::move(old));
  }

  void add(early_change_people old) {
    if (old.add)
      keep(add_group_members{old.conv, old.from, std::move(old.users), old.id,
                             old.ts, old.privileged});
    else
      keep(remove_group_members{old.conv, old.from, std::move(old.users),
                                old.id, old.ts, old.privileged});
  }

  void add(early_set_contact old) {
    if (old.on)
      keep(add_contact{std::move(old.user), std::move(old.contact)});
    else
      keep(remove_contact{std::move(old.user), std::move(old.contact)});
  }

  void add(end_token old) {
    if (old.hash == 0)
      keep(end_all_tokens{old.user, old.now_ms});
    else
      keep(std::move(old));
  }

  void add(early_set_device old) {
    if (old.on)
      return keep(register_device{std::move(old.user), std::move(old.device)});
    unregister_device removal{old.user, old.device.device};
    if (!old.device.target.empty())
      removal.target = old.device.target;
    keep(std::move(removal));
  }

  void add(early_import old) {
    import_messages current{std::move(old.conv), {}, old.privileged};
    for (const auto& message : old.messages)
      current.messages.push_back(to_imported(message));
    keep(std::move(current));
  }

  early_schema schema_;
  std::vector<command> commands_;
};

bool translate_fixed_width(std::string_view list, command_translator& into) {
  byte_reader from{list};
  for (auto count = from.u32(); count > 0; --count) {
    const auto bytes = from.bytes();
    if (bytes.empty()
        || !into.translate(static_cast<unsigned char>(bytes.front()),
                           bytes.substr(1)))
      return false;
  }
  return from.done();
}

bool translate_varint(std::string_view list, command_translator& into) {
  decoder from{list};
  for (auto count = from.get_number(); count > 0; --count) {
    const auto kind = from.get_number();
    std::string_view fields;
    from.get(fields);
    if (!from.ok() || !into.translate(kind, fields))
      return false;
  }
  return from.done();
}

} // namespace

template <class Row>
std::optional<Row> decode_early_row(early_schema schema,
                                    std::string_view value) {
  Row row;
  if (schema == early_schema::fixed_width ? decode_fixed_width_row(value, row)
                                          : decode_varint_row(value, row))
    return row;
  return std::nullopt;
}

std::optional<std::vector<command>>
translate_early_batch(early_schema schema, std::string_view payload) {
  command_translator translator{schema};
  const bool is_valid
    = schema == early_schema::fixed_width
        ? payload.starts_with(fixed_width_version)
            && translate_fixed_width(payload.substr(1), translator)
        : payload.starts_with(varint_version)
            && translate_varint(payload.substr(1), translator);
  if (!is_valid)
    return std::nullopt;
  return translator.take();
}

imported_message to_imported(const early_entry& message) {
  return {.id = message.id,
          .from = message.from,
          .cid = message.cid,
          .body = message.body,
          .mentions = message.mentions,
          .ts = message.ts};
}

#define CAUCUS_EARLY_ROW(type)                                                 \
  template std::optional<type> decode_early_row(early_schema, std::string_view);

CAUCUS_EARLY_ROW(conversation_row)
CAUCUS_EARLY_ROW(credentials_row)
CAUCUS_EARLY_ROW(dedupe_row)
CAUCUS_EARLY_ROW(devices_row)
CAUCUS_EARLY_ROW(early_entry)
CAUCUS_EARLY_ROW(early_log_entry)
CAUCUS_EARLY_ROW(former_row)
CAUCUS_EARLY_ROW(log_clock)
CAUCUS_EARLY_ROW(member_row)
CAUCUS_EARLY_ROW(membership_row)
CAUCUS_EARLY_ROW(replica_id)
CAUCUS_EARLY_ROW(setting_record)
CAUCUS_EARLY_ROW(shard_state)
CAUCUS_EARLY_ROW(user_row)

#undef CAUCUS_EARLY_ROW

} // namespace caucus::storage
