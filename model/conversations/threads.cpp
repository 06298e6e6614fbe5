// Updates the size-limited lists declared in threads.hpp.
#include "model/conversations/threads.hpp"

#include <algorithm>

namespace caucus {

void add_unread_reply(std::vector<unread_reply>& replies, unread_reply reply) {
  replies.push_back(std::move(reply));
  if (replies.size() <= limits::unread_replies_max)
    return;
  // Evict the oldest reply whose thread has a later unread reply. Prefer a
  // later reply by the same author: the member may have blocked a different
  // author, and the thread would then appear to be read.
  for (const bool is_any_author : {false, true})
    for (auto old = replies.begin(); old != replies.end(); ++old) {
      const auto stands_in = [&](const unread_reply& later) {
        return later.thread == old->thread
               && (later.is_mention || !old->is_mention)
               && (is_any_author || later.message.from == old->message.from);
      };
      if (std::any_of(old + 1, replies.end(), stands_in)) {
        replies.erase(old);
        return;
      }
    }
  replies.erase(
    std::ranges::min_element(replies, {}, &unread_reply::is_mention));
}

void add_participant(std::vector<user_id>& participants, const user_id& user) {
  if (!valid_user_id(user.value()))
    return;
  std::erase(participants, user);
  if (participants.size() >= limits::participants_max)
    participants.erase(participants.begin());
  participants.push_back(user);
}

void add_own_message(std::vector<own_messages>& sent, message_seq seq) {
  sent.push_back({seq});
  if (sent.size() <= limits::sent_ahead_max)
    return;
  sent[0].count += sent[1].count;
  sent.erase(sent.begin() + 1);
}

void remove_own_message(std::vector<own_messages>& sent, message_seq seq) {
  auto i = std::ranges::upper_bound(sent, seq, {}, &own_messages::seq);
  if (i != sent.begin() && --(--i)->count == 0)
    sent.erase(i);
}

} // namespace caucus
