// Applies a Raft log to tables of which some rows are lost or outdated.
#include "storage/repair/lossy_replay.hpp"

#include "storage/repair/conversation_replay.hpp"
#include "support/stop_with.hpp"

namespace caucus::storage {

namespace {

/// Passes each command to the replay of its conversation.
class shard_replay {
public:
  shard_replay(const rocks_handles& handles, shard_id shard,
               const row_gaps& gaps, const log_reader& read_log)
    : tables_(handles, shard), gaps_(gaps),
      heads_(find_lost_heads(handles, tables_.keys, gaps, read_log)) {}

  void apply(const log_entry& entry) {
    auto commands = decode_batch(*entry.payload);
    if (!commands)
      stop_with("cannot read Raft log entry "
                + std::to_string(entry.index.value()));
    at_ = {entry.index, 0, version_of_batch(*entry.payload)};
    for (auto& change : *commands) {
      apply(change);
      ++at_.number;
    }
    tables_.write();
  }

  void finish(shard_id shard, repair_report& report) {
    for (auto& [conv, replay] : convs_)
      for (const auto& loss : replay.finish())
        report.lose(shard, loss);
    // These rows summarise blocks of entries, which may have changed since. An
    // erasure reads the entries themselves where the rows are absent.
    tables_.view.erase_range(tables_.keys.begin_of(data_table::authors),
                             tables_.keys.end_of_table(data_table::authors));
    tables_.write();
  }

private:
  conversation_replay& open(const conv_id& conv,
                            const create_conversation* creation = nullptr) {
    return convs_
      .try_emplace(conv, tables_, gaps_, at_, conv, heads_[conv], creation)
      .first->second;
  }

  /// A command that adds no entry does not bring a lost conversation back.
  [[nodiscard]] bool exists(const conv_id& conv) {
    return tables_.find_conversation(conv) != nullptr;
  }

  template <class Command>
  void translate(Command* change) {
    if (change != nullptr && exists(change->conv))
      open(change->conv).translate(*change);
  }

  void apply(command& change) {
    if (const auto fields = find_command_fields(change);
        fields.adds_entry() || (fields.conv != nullptr && exists(*fields.conv)))
      return open(*fields.conv).apply(change);
    if (auto* imported = get_if<import_messages>(&change))
      return open(imported->conv).apply(*imported);
    if (const auto* creation = get_if<create_conversation>(&change);
        creation != nullptr && !convs_.contains(creation->conv))
      return void(open(creation->conv, creation));
    if (const auto* deletion = get_if<delete_conversation>(&change))
      open(deletion->conv);
    if (auto* batch = get_if<advance_mark_batch>(&change))
      for (auto& mark : batch->marks)
        translate(&mark);
    translate(get_if<advance_mark>(&change));
    translate(get_if<expire_entries>(&change));
    translate(get_if<append_texts>(&change));
    tables_.run(change, at_);
  }

  replay_tables tables_;
  const row_gaps& gaps_;
  std::map<conv_id, lost_head> heads_;
  command_position at_;
  std::map<conv_id, conversation_replay> convs_;
};

} // namespace

std::vector<log_entry> replay_despite_gaps(const rocks_handles& handles,
                                           shard_id shard, const row_gaps& gaps,
                                           const log_reader& read_log,
                                           repair_report& report) {
  shard_replay replay{handles, shard, gaps, read_log};
  std::vector<log_entry> remaining;
  read_log([&](const std::vector<log_entry>& entries) {
    for (const auto& entry : entries) {
      const bool is_command = entry.kind == entry_kind::command;
      if (is_command)
        replay.apply(entry);
      remaining.push_back(is_command ? make_barrier(entry.index, entry.term)
                                     : entry);
    }
  });
  replay.finish(shard, report);
  return remaining;
}

} // namespace caucus::storage
