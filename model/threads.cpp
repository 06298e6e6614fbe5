// Keeps the lists of threads.hpp within their limits.
#include "model/threads.hpp"

#include <algorithm>

namespace caucus {

void add_unread_reply(std::vector<unread_reply>& replies, unread_reply reply) {
  replies.push_back(std::move(reply));
  if (replies.size() <= limits::unread_replies_max)
    return;
  // A later reply can stand in for this one, best one of the same author,
  // because the member may block the others.
  const auto worth = [&](auto i) {
    int least = i->is_mention ? 4 : 3;
    for (auto later = i + 1; later != replies.end() && least > 0; ++later)
      if (later->thread == i->thread && (later->is_mention || !i->is_mention))
        least = later->message.from == i->message.from ? 0 : 1 + i->is_mention;
    return least;
  };
  auto least = std::pair{worth(replies.begin()), replies.begin()};
  for (auto i = replies.begin(); i + 1 != replies.end() && least.first > 0; ++i)
    least = std::min(least, std::pair{worth(i), i});
  replies.erase(least.second);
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
