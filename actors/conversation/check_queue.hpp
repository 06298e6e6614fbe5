// The commands of one sender that wait for a conversation's check.
#pragma once

#include "model/limits/checks.hpp"
#include "model/time.hpp"
#include "storage/format/content_hash.hpp"

#include <deque>

namespace caucus {

using checked_command = std::variant<append_message, edit_message,
                                     react_message, update_conversation>;

/// Several commands are checked at the same time, but they leave in the order
/// of their arrival. Plain class; `Caller` is who waits for the result.
template <class Caller>
class check_queue {
public:
  struct item {
    std::string check;
    checked_command command;
    Caller caller;
    mono_ms since = 0;
    unix_ms arrived_ms = 0; // as in `conv_call`
    // Set one of these two when the check has ended.
    std::optional<check_verdict> verdict{};
    errc error = errc::none;
  };

  void push(item added) { items_.push_back(std::move(added)); }

  /// The next item to check, or null. It stays valid until `pop` returns it.
  /// Items that have waited too long end with errc::rate_limited instead.
  [[nodiscard]] item* start_next(mono_ms now) {
    while (started_ < std::min(items_.size(), limits::check_window)) {
      auto& next = items_[started_++];
      if (now - next.since <= in_ms(limits::check_wait_max))
        return &next;
      next.error = errc::rate_limited;
    }
    return nullptr;
  }

  /// Takes the oldest item if its check has ended. Unless it has an `error`,
  /// its command is ready for the log. That includes a refused message, because
  /// only apply knows whether it is the retry of a stored message.
  [[nodiscard]] std::optional<item> pop() {
    if (empty()
        || (!items_.front().verdict && items_.front().error == errc::none))
      return std::nullopt;
    auto first = std::move(items_.front());
    items_.pop_front();
    --started_;
    if (!first.verdict || first.verdict->action == check_action::allow)
      return first;
    if (auto* send = get_if<append_message>(&first.command))
      mark_command(*send, *first.verdict);
    else if (auto* edit = get_if<edit_message>(&first.command))
      mark_command(*edit, *first.verdict);
    else // it has no body that the check could replace
      first.error = errc::refused;
    return first;
  }

  [[nodiscard]] bool empty() const noexcept { return items_.empty(); }

private:
  template <class Command>
  void mark_command(Command& command, const check_verdict& verdict) {
    const bool is_refused = verdict.action == check_action::refuse;
    command.checked = check_mark{storage::content_hash(command), is_refused};
    command.body = is_refused ? "{}" : verdict.body;
    if constexpr (std::is_same_v<Command, append_message>) {
      if (is_refused) {
        command.buttons.reset();
        command.card.reset();
        skip_message(command);
      }
    }
  }

  /// The next message must not wait for one that will never be stored.
  void skip_message(const append_message& refused) {
    for (auto& waiting : items_) {
      auto* next = get_if<append_message>(&waiting.command);
      if (next != nullptr && next->follows
          && next->follows->from == refused.from
          && next->follows->cid == refused.cid)
        next->follows = refused.follows;
    }
  }

  std::deque<item> items_;
  std::size_t started_ = 0; // the first so many of `items_`
};

} // namespace caucus
