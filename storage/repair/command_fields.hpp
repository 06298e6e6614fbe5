// Gives uniform access to the Raft commands that add an entry to a
// conversation, or that name one of its messages.
#pragma once

#include "model/log/command.hpp"

#include <concepts>

namespace caucus::storage {

/// Points into a command. A pointer is null if the command lacks that field.
struct command_fields {
  const conv_id* conv = nullptr; // null for all other commands
  unsigned kind = 0;             // the command's `wire_id`
  message_id id{};               // of the entry that it adds; 0 if it adds none
  user_id from{};
  bool* privileged = nullptr;
  message_seq* target = nullptr; // for a new message, what it replies to
  message_id* target_id = nullptr;
  const std::string* cid = nullptr;

  template <class... Commands>
  [[nodiscard]] bool is() const {
    return conv != nullptr && ((kind == Commands::wire_id) || ...);
  }
  [[nodiscard]] bool adds_entry() const { return id != message_id{}; }
};

template <class Command>
concept adds_one_entry
  = std::same_as<decltype(Command::conv),
                 conv_id> && std::same_as<decltype(Command::id), message_id>;

template <class Command>
concept names_message
  = std::same_as<decltype(Command::conv), conv_id> && std::same_as<
    decltype(Command::target), message_seq>;

[[nodiscard]] inline command_fields find_command_fields(command& change) {
  return visit(
    []<class Command>(Command& one) {
      command_fields fields;
      if constexpr (adds_one_entry<Command> || names_message<Command>) {
        fields = {&one.conv, Command::wire_id};
        if constexpr (adds_one_entry<Command>) {
          fields.id = one.id;
          fields.from = one.from;
          fields.privileged = &one.privileged;
        }
        if constexpr (names_message<Command>)
          fields.target = &one.target;
        if constexpr (requires { one.target_id; })
          fields.target_id = &one.target_id;
        if constexpr (requires { one.cid; })
          fields.cid = &one.cid;
        if constexpr (requires { one.reply_to; }) {
          fields.target = &one.reply_to;
          fields.target_id = &one.reply_to_id;
        }
      }
      return fields;
    },
    change);
}

} // namespace caucus::storage
