// Converts the shards of schema 4 or 6 with today's state machine.
#include "storage/convert/shard_conversion.hpp"

#include "model/conversations/conv_rules.hpp"
#include "model/limits.hpp"
#include "model/snowflake.hpp"
#include "storage/convert/conversation_replay.hpp"
#include "storage/format/directory_terms.hpp"

#include <utility>

namespace caucus::storage {

namespace {

/// Visits the commands that the old build would have applied after a restart.
/// Returns the number of Raft log entries with commands.
std::uint64_t visit_unapplied_commands(const early_store& from, shard_id shard,
                                       const auto& visit) {
  std::uint64_t entries = 0;
  from.scan_unapplied(shard, [&](const early_log_entry& entry) {
    if (entry.kind != entry_kind::command)
      return;
    const auto commands = translate_early_batch(from.schema(), entry.payload);
    if (!commands)
      from.stop_damaged("a Raft log entry cannot be decoded");
    for (const auto& change : *commands)
      visit(change);
    ++entries;
  });
  return entries;
}

class shard_converter {
public:
  shard_converter(const early_store& from, shard_id shard, offline_store& to)
    : from_(from), shard_(shard), to_(to) {}

  void convert_users() {
    scan<user_row>(data_table::user, [this](std::string name, user_row user) {
      user.user = user_id{std::move(name)};
      convert_user(user);
    });
  }

  void convert_conversations() {
    scan<conversation_row>(data_table::conversation,
                           [this](std::string name, conversation_row row) {
                             row.conv = conv_id{std::move(name)};
                             replay_conversation(from_, row, to_);
                           });
    scan<former_row>(data_table::former,
                     [this](const std::string& name, const former_row& row) {
                       to_.put(new_keys_.former(name), row);
                     });
  }

  /// Copies the idempotency keys that have not expired. A retry among the
  /// unapplied commands, or from a client, must not be stored again.
  void copy_idempotency_keys(unix_ms newest_ms) {
    const auto old_now
      = from_.find<log_clock>(old_keys_.log_clock()).value_or(log_clock{});
    const auto now = to_.find(new_keys_.log_clock()).value_or(log_clock{});
    scan<dedupe_row>(data_table::dedupe, [&](std::string key, dedupe_row row) {
      if (from_.schema() == early_schema::varint
            ? row.is_too_old(old_now.seconds)
            : newest_ms - snowflake::time_of(row.id)
                > in_ms(limits::dedupe_age_max))
        return;
      // Removed text could be guessed from its hash. 0 matches every retry.
      const auto entry = from_.find<early_entry>(
        old_keys_.message(key.substr(0, key.find('\0')), row.seq));
      if (!entry || entry->kind != early_entry_kind::message
          || entry->changed != message_id{})
        row.body_hash = 0;
      row.log_seconds = now.seconds;
      key.insert(0, new_keys_.begin_of(data_table::dedupe));
      to_.put(row_key<dedupe_row>{std::move(key)}, row);
    });
  }

  /// As in the old build, a command may be rejected, and then changes nothing.
  void apply(const command& change) {
    if (const auto* account = get_if<create_user>(&change))
      create_account(*account);
    else
      to_.commit(shard_, change);
    // The old build deleted at once, and the next command may reuse the id.
    if (holds_alternative<delete_conversation>(change))
      while (to_.commit(shard_, advance_job{}).fresh) {
      }
  }

  [[nodiscard]] std::uint64_t count_rows(data_table table) const {
    std::uint64_t rows = 0;
    from_.scan_values(old_keys_.begin_of(table),
                      [&rows](std::string_view, std::string_view) { ++rows; });
    return rows;
  }

private:
  template <class Row>
  void scan(data_table table, const auto& visit) const {
    from_.scan<Row>(old_keys_.begin_of(table),
                    [&](std::string_view name, Row row) {
                      visit(std::string{name}, std::move(row));
                    });
  }

  /// An account without a login method becomes what `user.put` creates today,
  /// which an activation link, a backend or an identity provider can activate.
  void create_account(const create_user& account) {
    if (!account.password_hash.empty() || account.issuer != 0)
      to_.commit(shard_, account);
    else if (!to_.find(new_keys_.user(account.user)))
      to_.commit(shard_, put_user{.user = account.user,
                                  .name = account.name,
                                  .role = account.role,
                                  .now_ms = account.now_ms,
                                  .by_operator = true});
  }

  void convert_user(const user_row& old) {
    const auto& user = old.user;
    const auto login = from_.find<credentials_row>(old_keys_.credentials(user));
    require(login.has_value(), user);
    create_account({user, old.name, login->password_hash, old.created_ms,
                    login->tokens.issuer, old.role});
    to_.commit(shard_, put_user{.user = user,
                                .data = old.data,
                                .disabled = old.disabled,
                                .now_ms = old.created_ms,
                                .by_operator = true});
    to_.commit(shard_, choose_status{user, old.chosen, old.last_seen_ms});
    to_.commit(shard_, set_last_seen{user, old.last_seen_ms});
    convert_contacts_and_devices(user);
    list_direct_conversations(user);
    const auto current = to_.find(new_keys_.user(user));
    auto credentials = to_.find(new_keys_.credentials(user));
    require(current && current->name == old.name && current->role == old.role
              && current->data == old.data && current->disabled == old.disabled
              && current->contacts == old.contacts && credentials
              && credentials->password_hash == login->password_hash,
            user);
    // No command sets the whole rule. Without it, revoked tokens would work.
    credentials->tokens = login->tokens;
    to_.put(new_keys_.credentials(user), *credentials);
  }

  void convert_contacts_and_devices(const user_id& user) {
    from_.scan_values(
      old_keys_.contact(user), [&](std::string_view name, std::string_view) {
        to_.commit(shard_, add_contact{user, user_id{std::string{name}}});
      });
    if (const auto devices = from_.find<devices_row>(old_keys_.devices(user)))
      for (const auto& device : devices->all)
        require(to_.commit(shard_, register_device{user, device}).fresh, user);
  }

  /// Only the user's own list has the time at which they opened a direct
  /// conversation. An earlier time would reveal that the other user had too.
  void list_direct_conversations(const user_id& user) {
    from_.scan<membership_row>(
      old_keys_.user_conversation(user),
      [&](std::string_view name, membership_row row) {
        row.conv = conv_id{std::string{name}};
        if (row.kind == conv_kind::direct && !row.gone)
          to_.commit(shard_, put_membership{user, std::move(row)});
      });
  }

  void require(bool holds, const user_id& user) const {
    if (!holds)
      from_.stop_damaged("the account " + user.value() + " is inconsistent");
  }

  const early_store& from_;
  shard_id shard_;
  offline_store& to_;
  data_keys old_keys_ = from_.keys(shard_);
  const data_keys& new_keys_ = to_.keys(shard_);
};

} // namespace

void convert_shard(const early_store& from, shard_id shard, unix_ms newest_ms,
                   offline_store& to, conversion_counts& counts) {
  // Otherwise backends and webhooks would receive the whole history as news.
  to.commit(shard, stop_feed{});
  shard_converter converter{from, shard, to};
  converter.convert_users();
  converter.convert_conversations();
  converter.copy_idempotency_keys(newest_ms);
  counts.unapplied_entries += visit_unapplied_commands(
    from, shard, [&](const command& change) { converter.apply(change); });
  to.commit(shard, trim_feed{});
  counts.feed_events += converter.count_rows(data_table::feed);
  counts.write_quotas += converter.count_rows(data_table::written);
}

std::map<std::string, std::string>
read_early_settings(const early_store& from) {
  std::map<std::string, std::string> settings;
  from.scan<setting_record>(
    from.keys(control_shard).begin_of(data_table::setting),
    [&](std::string_view name, setting_record row) {
      settings.emplace(name, std::move(row.value));
    });
  visit_unapplied_commands(from, control_shard, [&](const command& change) {
    const auto* set = get_if<set_setting>(&change);
    if (set != nullptr && (!set->before || set->before == settings[set->name]))
      settings[set->name] = set->value;
  });
  std::erase_if(settings, [](const auto& one) { return one.second.empty(); });
  return settings;
}

std::uint64_t close_open_groups(offline_store& store) {
  std::uint64_t closed = 0;
  store.scan<data_table::conversation>(
    [&](const offline_store::row_names& names, conversation_row group) {
      const auto& id = names.first;
      group.conv = conv_id{id};
      if (!may_be_joined(group))
        return;
      const auto& keys = store.keys(names.shard);
      const auto before = listing_of(group);
      group.open = group.listed = false;
      const auto after = listing_of(group);
      for (const auto& position : directory_positions(id, before, false)) {
        store.erase(keys.term(before.section, position));
        store.put(keys.term(after.section, position), directory_row{});
      }
      store.put(keys.listing(id), after);
      store.put(keys.conversation(group.conv), group);
      ++closed;
    });
  return closed;
}

} // namespace caucus::storage
