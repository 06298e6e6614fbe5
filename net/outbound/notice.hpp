// The content of a push notification. It is sent to other nodes, so the
// compatibility rules in support/codec.hpp apply.
#pragma once

#include "model/notifications/attention.hpp"

namespace caucus::outbound {

enum class notice_type : std::uint8_t {
  message = 0,
  clear = 1, // dismisses the conversation's existing notification
  test = 2,
  redacted = 3,       // replaces `message` after the device's lease has expired
  login_required = 4, // the device's session has expired
  last = login_required,
};

constexpr auto added_values(notice_type) {
  return std::array{added_value{notice_type::redacted, 5},
                    added_value{notice_type::login_required, 5}};
}

struct notice_mention {
  static constexpr version_number added_in = 4;

  user_id user{};
  std::string name{}; // empty: unknown, or the same as `user`
};

struct notice_file {
  static constexpr version_number added_in = 4;

  std::string name{};
  std::string type{};
};

/// The data from which a device renders the beginning of a message.
struct notice_preview {
  static constexpr version_number added_in = 4;

  std::string text{}; // with its markup
  std::vector<notice_mention> mentions{};
  std::vector<notice_file> files{}; // only for a message without text
};

/// The content of a push notification about one conversation.
struct notice {
  static constexpr version_number added_in = 4;

  user_id user{};
  conv_id conv{};
  conv_kind kind = conv_kind::direct;
  std::string title{};
  /// The latest message that the user is notified of, and its author.
  message_seq seq{};
  user_id from{};
  std::uint64_t unread = 0;
  std::string from_name{}; // empty: unknown, or the same as `from`
  notice_type type = notice_type::message;
  attention reason = attention::message;
  message_seq cause{};            // see `alert::cause`
  message_seq thread{};           // thread root; 0 for the main timeline
  notice_preview preview{};       // empty if the text must stay hidden
  bool is_quiet = false;          // the notification level is `mentions`
  std::uint64_t quiet_unread = 0; // unread mentions and thread replies
};

} // namespace caucus::outbound
