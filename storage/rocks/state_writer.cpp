// Applies committed Raft log entries to the tables. Writes are not synced:
// after a crash, lost rows are rebuilt by replaying the Raft log.
#include "storage/rocks/state_writer.hpp"

#include "model/limits.hpp"
#include "storage/apply/state_machine.hpp"
#include "storage/rocks/rocks_handles.hpp"
#include "storage/rocks/shard_table.hpp"
#include "storage/rocks/stale_list.hpp"
#include "storage/rocks/write_sets.hpp"

#include <rocksdb/db.h>
#include <rocksdb/write_batch.h>

#include <algorithm>
#include <bitset>
#include <map>
#include <mutex>
#include <utility>

namespace caucus::storage {

namespace {

io_status broken(const apply_request& request, log_index index,
                 std::string_view why) {
  return unexpected{io_error{
    "cannot apply entry " + std::to_string(index.value()) + " of shard "
      + std::to_string(request.shard.value()) + ": " + std::string{why},
    why.starts_with("damaged")}};
}

bool is_conversation_list(std::optional<data_table> table) {
  return table == data_table::user_conversation
         || table == data_table::left_conversation;
}

/// Whether a row of the table can change how a member's lists show the
/// conversation that begins its key.
bool affects_summary(std::optional<data_table> table) {
  return table == data_table::conversation || table == data_table::member
         || table == data_table::stream || table == data_table::mention
         || table == data_table::follow_index;
}

/// Returns the first id in a key, and the rest of the key.
std::pair<std::string_view, std::string_view>
split_names(std::string_view key) {
  static const auto name_offset
    = data_keys{shard_id{}}.begin_of(data_table::conversation).size();
  const auto names = key.substr(name_offset);
  const auto name = names.substr(0, names.find('\0'));
  return {name, names.substr(std::min(names.size(), name.size() + 1))};
}

} // namespace

class state_writer::impl {
public:
  impl(const rocks_handles& handles, shard_table& table,
       std::size_t cache_percent)
    : handles_(handles), table_(table),
      view_(
        [this](const std::string& key, std::string& value) {
          // Each direct message looks for this row, which is nearly never
          // there.
          if (table_of(key) == data_table::erased_user)
            return read_through_cache(key, value);
          const auto status = handles_.db->Get({}, handles_.data, key, &value);
          handles_.counts.add_read(1, value.size());
          if (status.IsNotFound())
            return row_found::no;
          return handles_.corruption.check(read_status_of(status))
                   ? row_found::yes
                   : row_found::failed;
        },
        [this](const auto& begin, const auto& end, auto limit, auto& keys) {
          return visit_rows(handles_, handles_.data, begin, end,
                            [&](std::string_view key, std::string_view) {
                              keys.emplace_back(key);
                              return keys.size() < limit;
                            })
            .has_value();
        },
        cache_percent) {}

  io_status apply(std::span<const apply_request> requests,
                  std::vector<std::vector<applied_entry>>& out) {
    out.assign(requests.size(), {});
    if (std::exchange(replacements_seen_, table_.replacements())
        != table_.replacements()) {
      view_.forget();
      is_marked_for_good_.reset();
    }
    std::map<shard_id, shard_state> states;
    const auto errors_before = handles_.corruption.errors();
    io_status status;
    for (std::size_t i = 0; i < requests.size() && status; ++i)
      status = apply_shard(requests[i], states, out[i]);
    if (status)
      status = commit(states);
    if (!status) {
      // The caches may contain rows that were never written to disk.
      view_.forget();
      is_marked_for_good_.reset();
      needs_write_set_.reset();
      out.clear();
      // The state machine learns only that a read has failed, not why.
      if (handles_.corruption.errors() != errors_before)
        return unexpected{io_error{status.error().message, true}};
    }
    return handles_.corruption.check(std::move(status));
  }

private:
  /// Writes all changes so far, and makes them visible.
  io_status commit(const std::map<shard_id, shard_state>& states) {
    if (auto status = write(states); !status)
      return status;
    note_changes(states);
    view_.done();
    needs_write_set_.reset();
    for (const auto& [shard, state] : states)
      table_.set(shard, state);
    return {};
  }

  /// Ends the write batch early, so that the hash covers no later entry.
  io_status begin_hash(shard_id shard, std::uint64_t id,
                       const std::map<shard_id, shard_state>& states) {
    if (auto status = commit(states); !status)
      return status;
    const auto& state = states.at(shard);
    const data_keys keys{shard, state.generation};
    handles_.hashes.begin(handles_, shard, id, state.applied, keys.begin(),
                          keys.end());
    return {};
  }

  io_status apply_shard(const apply_request& request,
                        std::map<shard_id, shard_state>& states,
                        std::vector<applied_entry>& out) {
    const auto shard = request.shard;
    if (shard.value() >= limits::raft_group_count)
      return unexpected{
        io_error{"there is no shard " + std::to_string(shard.value())}};
    auto& state = states.try_emplace(shard, table_.state(shard)).first->second;
    state_machine machine{view_, shard, state.generation};
    out.reserve(request.entries.size());
    for (const auto& entry : request.entries) {
      auto& done = out.emplace_back(applied_entry{.index = entry.index});
      if (entry.index <= state.applied)
        continue;
      if (entry.index.value() != state.applied.value() + 1)
        return broken(request, entry.index, "earlier entries are missing");
      std::uint64_t hash_id = 0;
      if (entry.kind == entry_kind::command) {
        const auto version = version_of_batch(*entry.payload);
        auto commands = decode_batch(*entry.payload);
        if (!commands)
          return unreadable(request, entry.index, version);
        // Release 1.2 would never delete a write set. The control group's
        // backups are always full ones.
        if (version >= version_1_3 && shard != control_shard)
          needs_write_set_.set(shard.value());
        done.results.reserve(commands->size());
        for (const auto& one : *commands) {
          done.results.push_back(machine.apply(one, entry.index, version));
          if (const auto* hash = get_if<start_hash>(&one))
            hash_id = hash->id;
        }
        if (!view_.status())
          return broken(request, entry.index, view_.status().error());
      }
      state.applied = entry.index;
      state.term = entry.term;
      if (entry.kind == entry_kind::change) {
        state.configuration = *entry.payload;
        state.configuration_index = entry.index;
      }
      if (hash_id != 0)
        if (auto status = begin_hash(shard, hash_id, states); !status)
          return status;
    }
    table_.set_log_seconds(
      shard, view_.clock(shard, data_keys{shard, state.generation}).seconds);
    return {};
  }

  /// Records which conversations and users' lists changed, for `sync`,
  /// the cached lists and the search index.
  void note_changes(const std::map<shard_id, shard_state>& states) {
    for (const auto& [begin, end] : view_.erased())
      if (is_conversation_list(table_of(begin))) {
        const auto shard = generation_of(begin)->first;
        const auto index = states.at(shard).applied;
        table_.memberships(shard).forget_through(index);
        table_.filter(shard).note_change(split_names(begin).first, index);
      }
    for (const auto& [key, value] : view_.changes()) {
      const auto table = table_of(key);
      if (table == data_table::message && value)
        table_.tracker().note_message(generation_of(key)->first, value->size());
      const bool is_block
        = table == data_table::block || table == data_table::blocker;
      if (!is_block && !is_conversation_list(table) && !affects_summary(table))
        continue;
      const auto shard = generation_of(key)->first;
      const auto index = states.at(shard).applied;
      const auto [name, rest] = split_names(key);
      if (is_conversation_list(table))
        table_.memberships(shard).note_change(index, user_id{std::string{name}},
                                              conv_id{std::string{rest}});
      if (is_block)
        table_.filter(shard).note_change(block_lists_name(name), index);
      else
        table_.filter(shard).note_change(name, index);
      if (table == data_table::conversation && table_.tracker().is_enabled())
        table_.tracker().note_change(shard, std::string{name});
    }
  }

  /// Distinguishes a corrupt Raft log entry from one written by a newer
  /// version, which needs an upgrade instead of a repair.
  static io_status unreadable(const apply_request& request, log_index index,
                              version_number version) {
    if (version <= this_program().highest)
      return broken(request, index, "its payload cannot be read");
    return unexpected{io_error{
      "this binary " + check_compatibility(this_program(), {version}).error()}};
  }

  row_found read_through_cache(const std::string& key, std::string& value) {
    std::optional<std::string> found;
    if (!read_value(handles_, handles_.data, key, found))
      return row_found::failed;
    value = found.value_or("");
    return found ? row_found::yes : row_found::no;
  }

  io_status write(const std::map<shard_id, shard_state>& states) {
    batch_.Clear();
    for (const auto& [begin, end] : view_.erased())
      batch_.DeleteRange(handles_.data, begin, end);
    for (const auto& [key, value] : view_.changes())
      if (value)
        batch_.Put(handles_.data, key, *value);
      else
        batch_.Delete(handles_.data, key);
    if (batch_.Count() != 0) {
      handles_.counts.rows_written += batch_.Count();
      handles_.counts.bytes_written += batch_.GetDataSize();
    }
    for (const auto& [shard, rows] : find_stale_rows(view_))
      stale_list{handles_, shard}.add(batch_, rows);
    for (const auto& [shard, state] : states)
      if (state.applied != table_.applied(shard))
        write_progress(shard, state);
    return batch_.Count() == 0 ? io_status{}
                               : status_of(handles_.db->Write({}, &batch_));
  }

  void write_progress(shard_id shard, const shard_state& state) {
    batch_.Put(handles_.data, shard_state_key(shard), encode(state));
    const bool has_set = needs_write_set_[shard.value()];
    if (has_set)
      write_sets{handles_, shard}.add(
        batch_, log_index{table_.applied(shard).value() + 1}, state.applied,
        data_keys{shard, state.generation}, view_);
    if (is_marked_for_good_[shard.value()])
      return;
    stale_list{handles_, shard}.mark_complete(
      batch_, has_set ? stale_list::for_good : state.applied);
    is_marked_for_good_[shard.value()] = has_set;
  }

  const rocks_handles& handles_;
  shard_table& table_;
  apply_view view_;
  rocksdb::WriteBatch batch_; // reused, to keep its memory
  std::uint64_t replacements_seen_ = 0;
  std::bitset<limits::raft_group_count> needs_write_set_;    // in this batch
  std::bitset<limits::raft_group_count> is_marked_for_good_; // its stale list
};

state_writer::state_writer(const rocks_handles& handles, shard_table& table,
                           std::size_t cache_percent, std::size_t appliers)
  : table_(table) {
  const auto share = std::max<std::size_t>(1, cache_percent / appliers);
  while (appliers_.size() < appliers)
    appliers_.push_back(std::make_unique<impl>(handles, table, share));
}

state_writer::~state_writer() = default;

io_status state_writer::apply(std::span<const apply_request> requests,
                              std::vector<std::vector<applied_entry>>& out) {
  const auto applier
    = requests.empty() ? 0 : worker_of(requests[0].shard, appliers_.size());
  for (const auto& request : requests)
    if (worker_of(request.shard, appliers_.size()) != applier)
      return unexpected{
        io_error{"a batch contains the shards of several appliers"}};
  // The lock prevents a snapshot install between reading a shard's state and
  // writing it back.
  std::lock_guard lock{table_.mutex().part(applier)};
  return appliers_[applier]->apply(requests, out);
}

} // namespace caucus::storage
