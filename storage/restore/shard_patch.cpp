// Makes a shard usable again after some ranges of its rows were lost.
#include "storage/restore/shard_patch.hpp"

#include "model/snowflake.hpp"
#include "storage/rocks/rocks_handles.hpp"
#include "storage/rocks/stale_list.hpp"
#include "storage/rocks/stop_on_error.hpp"

#include <rocksdb/db.h>
#include <rocksdb/write_batch.h>

#include <concepts>

namespace caucus::storage {

namespace {

/// What a command does to a conversation's log.
struct log_effect {
  conv_id conv{};       // empty if it adds no entry
  message_seq target{}; // the message that it changes, if any
};

log_effect find_log_effect(const command& change) {
  return visit(
    []<class Command>(const Command& one) {
      log_effect effect;
      if constexpr (requires(Command c) {
                      { c.conv } -> std::same_as<conv_id&>;
                      { c.id } -> std::same_as<message_id&>;
                    }) {
        effect.conv = one.conv;
        if constexpr (requires(Command c) {
                        { c.target } -> std::same_as<message_seq&>;
                      })
          effect.target = one.target;
      }
      return effect;
    },
    change);
}

void apply_to_shard(database& db, const apply_request& request) {
  std::vector<std::vector<applied_entry>> applied;
  stop_on_error(db.writer().apply({&request, 1}, applied));
}

} // namespace

shard_patch::shard_patch(database& db, shard_id shard, row_gaps gaps,
                         repair_report& report)
  : db_(db), shard_(shard),
    keys_(shard, read_shard_state(db.handles(), shard, nullptr).generation),
    report_(report), unfilled_(gaps), doubtful_(std::move(gaps)) {}

void shard_patch::fill(const donor& from) {
  const auto& own = db_.handles();
  const auto prefix = from.keys.begin();
  const auto take = [&](std::string_view key, std::string_view value) {
    const auto own_key = keys_.begin().append(rest_of(key, prefix));
    std::optional<std::string> present;
    stop_on_error(read_value(own, own.data, own_key, present));
    if (present)
      return true;
    has_older_rows_ |= !from.is_current;
    stop_on_error(status_of(own.db->Put({}, own.data, own_key, value)));
    return true;
  };
  for (const auto& gap : unfilled_)
    stop_on_error(visit_rows(from.handles, from.handles.data,
                             prefix + gap.begin, prefix + gap.end, take));
  unfilled_ = intersect(unfilled_, from.gaps);
  if (from.is_current)
    doubtful_ = unfilled_;
}

void shard_patch::repair() {
  if (doubtful_.empty())
    return;
  report_.shards[shard_].gaps = doubtful_;
  repair_shard_tables(db_.handles(), shard_, report_);
  // The repair may have deleted text, which the next purge must remove.
  stale_rows changed;
  changed.keys.add(keys_.begin(), keys_.end());
  rocksdb::WriteBatch batch;
  stale_list{db_.handles(), shard_}.add(batch, changed);
  stop_on_error(status_of(db_.handles().db->Write({}, &batch)));
  if (has_older_rows_)
    report_outdated();
}

void shard_patch::report_outdated() {
  const auto begin = keys_.begin_of(data_table::conversation);
  scan_rows(db_.handles(), begin, end_of(begin),
            [&](std::string_view key, std::string_view) {
              if (const conv_id conv{std::string{rest_of(key, begin)}};
                  is_affected(conv))
                report_.lose(shard_, "conversation " + conv.value()
                                       + " (possibly recent edits, deletions "
                                         "or changes of members)");
              return true;
            });
}

bool shard_patch::is_doubtful(const std::string& key) const {
  return is_in_gap(doubtful_, rest_of(key, keys_.begin()));
}

bool shard_patch::is_affected(const conv_id& conv) const {
  row_gaps ranges;
  for (const auto& prefix :
       {keys_.member(conv), keys_.message(conv), keys_.change(conv),
        keys_.reaction(conv), keys_.vote(conv), keys_.stream(conv),
        keys_.dedupe(conv), keys_.begin_of(data_table::file)})
    ranges.push_back(row_gap::of_prefix(rest_of(prefix, keys_.begin())));
  return is_doubtful(keys_.conversation(conv))
         || !intersect(doubtful_, ranges).empty();
}

message_seq shard_patch::find_head(const conv_id& conv) const {
  const auto row = find_row(db_.handles(), keys_.conversation(conv));
  return row ? row->head : message_seq{};
}

void shard_patch::distrust_seqs(const conv_id& conv, message_seq after) {
  if (trusted_through_.try_emplace(conv, after).second)
    report_.lose(shard_, "conversation " + conv.value()
                           + " (possibly some changes after message "
                           + std::to_string(after.value())
                           + ", such as edits, deletions and reactions)");
}

/// Lets a message be stored although its conversation or its sender's
/// membership is lost.
void shard_patch::prepare_append(append_message& message,
                                 std::vector<std::string>& batch) {
  const auto& conv = message.conv;
  const auto conv_key = keys_.conversation(conv);
  if (is_doubtful(conv_key) && !find_row(db_.handles(), conv_key)
      && !find_row(db_.handles(), keys_.former(conv))) {
    create_conversation create{.conv = conv,
                               .creator = message.from,
                               .now_ms = snowflake::time_of(message.id)};
    if (is_direct(conv)) {
      create.kind = conv_kind::direct;
      create.members = {message.from};
    } else {
      create.privileged = true; // its sender must not become its owner
    }
    batch.push_back(encode_command(create));
    report_.lose(shard_, "conversation " + conv.value()
                           + " (settings and all earlier messages)");
    distrust_seqs(conv, {});
  }
  message.privileged
    |= is_doubtful(conv_key) || is_doubtful(keys_.member(conv, message.from));
  message.follows.reset();
  if (const auto trusted = trusted_through_.find(conv);
      trusted != trusted_through_.end() && message.reply_to > trusted->second) {
    message.reply_to = {};
    message.is_thread_only = false;
  }
}

void shard_patch::apply_adapted(log_entry entry) {
  std::map<conv_id, std::pair<message_seq, std::uint64_t>> growth; // from, by
  std::vector<std::string> batch;
  auto commands = decode_batch(*entry.payload);
  if (!commands) // fails with the reason
    return apply_to_shard(db_, {shard_, {entry}});
  for (auto& change : *commands) {
    if (const auto [conv, target] = find_log_effect(change);
        !conv.value().empty() && is_affected(conv)) {
      const auto head = find_head(conv);
      // If the end of its log was lost with its row, its head is only a guess.
      if (inspected_.insert(conv).second && head != message_seq{}
          && is_doubtful(keys_.conversation(conv))
          && (is_doubtful(keys_.message(conv, next_seq(head)))
              || is_doubtful(keys_.change(conv, next_seq(head)))))
        distrust_seqs(conv, head);
      if (trusted_through_.contains(conv) && target > trusted_through_[conv])
        continue;
      if (auto* message = get_if<append_message>(&change))
        prepare_append(*message, batch);
      ++growth.try_emplace(conv, head, 0).first->second.second;
    }
    batch.push_back(encode_command(change));
  }
  entry.payload = std::make_shared<const std::string>(
    encode_batch(batch, version_of_batch(*entry.payload)));
  apply_to_shard(
    db_,
    {shard_, {batch.empty() ? make_barrier(entry.index, entry.term) : entry}});
  for (const auto& [conv, expected] : growth)
    if (find_head(conv).value() < expected.first.value() + expected.second)
      distrust_seqs(conv, expected.first);
}

void shard_patch::apply(const std::vector<log_entry>& entries) {
  if (doubtful_.empty())
    return apply_to_shard(db_, {shard_, entries});
  for (const auto& entry : entries)
    if (entry.kind == entry_kind::command)
      apply_adapted(entry);
    else
      apply_to_shard(db_, {shard_, {entry}});
}

} // namespace caucus::storage
