// One client's commands that have no answer yet, and the order of their
// retries.
#pragma once

#include "actors/services/retry_policy.hpp"
#include "support/invariant.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>
#include <vector>

namespace caucus {

/// Keeps a client's commands in order. While a command waits for its next try,
/// later ones to the same conversation wait behind it. When it succeeds, they
/// are sent at once, in order. Commands that were already sent when the first
/// one failed are not held back: see `earlier`. `Call` is the type of what is
/// sent.
template <class Call>
class pending_calls {
public:
  using ticket = std::uint64_t;
  /// Tickets to send now, in this order.
  using tickets = std::vector<ticket>;

  /// Adds a command. Those with one `key` stay in order. Returns its ticket.
  ticket add(std::string key, Call call, mono_ms now) {
    const auto id = ++last_;
    auto& x = calls_.try_emplace(id, std::move(key), std::move(call), now)
                .first->second;
    if (const auto i = stalled_.find(x.key); i != stalled_.end())
      i->second.waiting.insert(id);
    return id;
  }

  /// Whether a new command can be sent at once.
  [[nodiscard]] bool ready(ticket id) const {
    const auto i = stalled_.find(calls_.at(id).key);
    return i == stalled_.end() || !i->second.waiting.contains(id);
  }

  [[nodiscard]] Call& call(ticket id) { return calls_.at(id).call; }

  /// The newest command before `id` with the same key for which `fits` is true.
  /// Null: all of them have their final answer.
  template <class Fits>
  [[nodiscard]] const Call* earlier(ticket id, Fits fits) const {
    const auto own = calls_.find(id);
    for (auto i = std::make_reverse_iterator(own); i != calls_.rend(); ++i)
      if (i->second.key == own->second.key && fits(i->second.call))
        return &i->second.call;
    return nullptr;
  }

  /// Removes a command after its final answer. Adds to `next` what to send now.
  Call finish(ticket id, bool worked, tickets& next) {
    auto node = calls_.extract(id);
    check_invariant(!node.empty(), "a call finishes once");
    const auto i = stalled_.find(node.mapped().key);
    if (i != stalled_.end() && i->second.probe == id)
      end_probe(i, worked, next);
    return std::move(node.mapped().call);
  }

  /// A try has failed. True: the command will be tried again, and `due` says
  /// when to call `wake`. False: `why` is the final error; call `finish`.
  template <class Rng>
  bool failed(ticket id, errc& why, mono_ms now, Rng& rng) {
    auto& x = calls_.at(id);
    const auto wait = x.policy.next(why, now, rng);
    if (!wait) {
      why = x.policy.outcome(why);
      return false;
    }
    auto& s = stalled_[x.key];
    if (s.probe == id)
      s.probe = 0;
    s.waiting.insert(id);
    if (s.probe == 0 && s.due == 0)
      s.due = now + wait->count();
    return true;
  }

  /// When the next try is due; empty: nothing waits for its time.
  [[nodiscard]] std::optional<mono_ms> due() const {
    std::optional<mono_ms> first;
    for (const auto& [key, s] : stalled_)
      if (s.due != 0 && (!first || s.due < *first))
        first = s.due;
    return first;
  }

  /// The commands to try again now: the first one of each conversation.
  tickets wake(mono_ms now) {
    tickets out;
    for (auto& [key, s] : stalled_)
      if (s.due != 0 && s.due <= now)
        probe(s, out);
    return out;
  }

  [[nodiscard]] std::size_t size() const noexcept { return calls_.size(); }

private:
  struct entry {
    entry(std::string k, Call c, mono_ms now)
      : key(std::move(k)), call(std::move(c)), policy(now) {}
    std::string key;
    Call call;
    retry_policy policy;
  };
  /// A conversation whose commands cannot be delivered at the moment.
  struct stall {
    std::set<ticket> waiting;
    ticket probe = 0; // being tried again; 0: none
    mono_ms due = 0;  // time of the next probe; 0: one is being tried
  };
  using stalls = std::map<std::string, stall>;

  void probe(stall& s, tickets& out) {
    check_invariant(s.probe == 0 && !s.waiting.empty(),
                    "at most one retry per conversation is in flight");
    s.due = 0;
    s.probe = *s.waiting.begin();
    s.waiting.erase(s.waiting.begin());
    out.push_back(s.probe);
  }

  /// If the probe worked, all others follow. If not, the next one probes.
  void end_probe(typename stalls::iterator i, bool worked, tickets& next) {
    auto& s = i->second;
    s.probe = 0;
    if (!worked && !s.waiting.empty()) {
      probe(s, next);
      return;
    }
    next.insert(next.end(), s.waiting.begin(), s.waiting.end());
    stalled_.erase(i);
  }

  std::map<ticket, entry> calls_;
  stalls stalled_;
  ticket last_ = 0;
};

} // namespace caucus
