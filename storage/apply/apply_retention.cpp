// Applies message retention: deletes a conversation's oldest messages and other
// events, and all rows that depend on them.
#include "storage/apply/state_machine.hpp"

namespace caucus::storage {

namespace {

struct retention_commands : state_machine {
  apply_result on(const expire_entries& command) {
    auto* conv = view_.conversation(keys_, command.conv);
    if (conv == nullptr || command.first_seq <= conv->row.first_seq)
      return {};
    auto& row = conv->row;
    if (command.first_seq > next_seq(row.head))
      return {.error = errc::bad_request};
    const auto messages = read_messages(row, command.first_seq);
    cascade(expired_messages{
      {row, row.first_seq, command.first_seq, messages, command.now_ms},
      command.keeps_reports});
    row.first_seq = command.first_seq;
    row.changed_at = stamp();
    view_.changed(*conv);
    note_removed_text(command.now_ms);
    return {.fresh = true};
  }

  /// Reads the expiring messages without their bodies, approval decisions and
  /// reactions, which may be large.
  std::vector<conv_entry> read_messages(const conversation_row& conv,
                                        message_seq end) {
    std::vector<conv_entry> messages;
    for (auto seq = conv.first_seq; seq < end; seq = next_seq(seq)) {
      conv_entry entry{.seq = seq};
      if (!view_.read(keys_.message(conv.conv, seq), entry)
          || !entry.is_message())
        continue;
      if (auto* message = entry.as<message_entry>()) {
        message->body.clear();
        message->reactions.clear();
        if (message->buttons)
          message->buttons->decision.reset();
      }
      messages.push_back(entry); // copy: a move would keep the cleared buffers
    }
    return messages;
  }
};

} // namespace

apply_result
state_machine::handle(command_view<commands_of_retention> command) {
  return command.pass_to(retention_commands{*this});
}

} // namespace caucus::storage
