// What the shards know about the delivery of one message, without its text.
// These messages go to other nodes, so the rule of support/codec.hpp holds.
#pragma once

#include "model/notifications/attention.hpp"

#include <optional>
#include <vector>

namespace caucus {

// -- from the shard of the conversation ---------------------------------------

/// Asks for up to limits::list_page_max members. errc::conv_not_found;
/// errc::message_not_found if `seq` is beyond the conversation's head.
struct read_receipts {
  conv_id conv{};
  message_seq seq{};
  user_id after{};
  user_id user{}; // not empty: only this member
};

enum class entry_state : std::uint8_t {
  stored = 0,
  streaming = 1,
  imported = 2,
  deleted = 3,
  expired = 4,
  no_message = 5, // a notice or a change
  last = no_message,
};

[[nodiscard]] constexpr std::string_view to_string(entry_state state) noexcept {
  return name_in(
    {"stored", "streaming", "imported", "deleted", "expired", "no_message"},
    state);
}

struct member_attention {
  attention reason = attention::none;
  bool is_read = false;
  bool is_worth_push = false;
};

struct receipt_page {
  entry_state state = entry_state::stored;
  user_id from{}; // this and `ts`: not if it has expired
  unix_ms ts = 0;
  /// The pusher has yet to tell the members' shards.
  bool is_unpushed = false;
  std::vector<member_row> members{};
  user_id next{}; // empty: the last page
  std::optional<user_id> hook_creator{};
  std::vector<member_attention> attentions{}; // one for each of `members`

  static constexpr std::tuple added_fields{
    added_field{&receipt_page::hook_creator, 3},
    added_field{&receipt_page::attentions, 3}};
};

// -- from the shards of the members -------------------------------------------

struct read_recipients {
  conv_id conv{};
  message_seq seq{};
  user_id from{};
  std::vector<user_id> users{}; // at most limits::list_page_max
};

struct recipient_facts {
  user_id user{};
  bool is_connected = false;
  bool is_disabled = false;
  bool joined_later = false;
  bool blocks_author = false;
  std::uint32_t devices = 0;
  bool has_queued_push = false;
  std::vector<failed_push> given_up{}; // those that were about the message
  bool is_active = false;
  bool is_paused = false;
  bool is_pushed = false; // the message, or a later one

  static constexpr std::tuple added_fields{
    added_field{&recipient_facts::is_active, 3},
    added_field{&recipient_facts::is_paused, 3},
    added_field{&recipient_facts::is_pushed, 3}};
};

struct recipient_list {
  std::vector<recipient_facts> users{};
};

} // namespace caucus
