// Finds the latest seq of the conversations whose own row is lost.
#include "storage/repair/lost_heads.hpp"

#include "storage/format/records.hpp"
#include "storage/repair/command_fields.hpp"
#include "storage/rocks/rocks_handles.hpp"

namespace caucus::storage {

namespace {

class head_finder {
public:
  head_finder(const data_keys& keys, const row_gaps& gaps)
    : keys_(keys), gaps_(gaps) {}

  [[nodiscard]] bool has_gap_in(data_table table) const {
    return has_gap(gaps_, rest_of(keys_.begin_of(table), keys_.begin()));
  }

  void read_command(command& change) {
    if (const auto fields = find_command_fields(change); fields.adds_entry())
      read_entry(fields);
    else if (const auto* mark = get_if<advance_mark>(&change))
      read_mark(*mark);
    else if (const auto* batch = get_if<advance_mark_batch>(&change))
      for (const auto& one : batch->marks)
        read_mark(one);
    else if (const auto* imported = get_if<import_messages>(&change))
      for (const auto& one : imported->messages)
        read_entry({.conv = &imported->conv, .id = one.id});
    else if (const auto* deletion = get_if<delete_conversation>(&change))
      logs_[deletion->conv].count += 2; // a new one skips two seqs
  }

  /// The feed is trimmed from its beginning, so if it has any entry of a
  /// conversation, it has the last one.
  void read_event(const feed_row& event) {
    const conv_id conv{event.name};
    if (event.kind == feed_kind::entry && is_lost(conv))
      heads[conv] = {event.seq, true};
    else if (event.kind == feed_kind::conv_removed)
      heads.erase(conv);
  }

  std::map<conv_id, lost_head> heads;

private:
  struct log_summary {
    std::uint64_t count = 0; // the most entries that the log can have added
    std::map<message_id, std::uint64_t> counts; // up to each of these entries
  };

  [[nodiscard]] bool is_lost(const conv_id& conv) const {
    return is_in_gap(gaps_, rest_of(keys_.conversation(conv), keys_.begin()));
  }

  void raise(const conv_id& conv, message_seq seq, std::uint64_t added) {
    if (seq.value() > added && is_lost(conv))
      heads[conv].at_least
        = std::max(heads[conv].at_least, message_seq{seq.value() - added});
  }

  /// The leader clamps a receipt to the latest seq before it proposes it.
  void read_mark(const advance_mark& mark) {
    raise(mark.conv, std::max(mark.delivered, mark.read),
          logs_[mark.conv].count);
  }

  void read_entry(const command_fields& fields) {
    if (!is_lost(*fields.conv))
      return;
    auto& log = logs_[*fields.conv];
    if (fields.target_id != nullptr && log.counts.contains(*fields.target_id))
      raise(*fields.conv, *fields.target, log.counts[*fields.target_id]);
    log.counts[fields.id] = ++log.count;
  }

  const data_keys& keys_;
  const row_gaps& gaps_;
  std::map<conv_id, log_summary> logs_;
};

} // namespace

std::map<conv_id, lost_head> find_lost_heads(const rocks_handles& handles,
                                             const data_keys& keys,
                                             const row_gaps& gaps,
                                             const log_reader& read_log) {
  head_finder finder{keys, gaps};
  if (!finder.has_gap_in(data_table::conversation))
    return {};
  read_log([&finder](const std::vector<log_entry>& entries) {
    for (const auto& entry : entries)
      if (entry.kind == entry_kind::command)
        for (auto& change :
             decode_batch(*entry.payload).value_or(std::vector<command>{}))
          finder.read_command(change);
  });
  if (!finder.has_gap_in(data_table::feed)
      && !finder.has_gap_in(data_table::feed_bounds))
    scan_rows(handles, keys.begin_of(data_table::feed),
              keys.end_of_table(data_table::feed),
              [&](std::string_view, std::string_view value) {
                feed_row event;
                decode_or_end(handles, value, event);
                finder.read_event(event);
                return true;
              });
  return std::move(finder.heads);
}

} // namespace caucus::storage
