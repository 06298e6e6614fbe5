// Dispatches passwords to the hashing threads round-robin, and counts failed
// attempts.
#include "actors/accounts/password_queue.hpp"

#include "actors/runtime/actor_clock.hpp"
#include "actors/services/requests.hpp"

namespace caucus {

task<std::string> password_queue::hash(requester who, std::string password) {
  const auto own = AWAIT(wait_for_turn(who, false));
  const auto made = AWAIT_RESULT(ask(self_, own.hasher, make_hash{password}));
  end_turn(own);
  if (!made)
    co_return error_with(errc::internal);
  if (made->empty())
    co_return error_with(errc::unavailable,
                         "not enough memory to hash the password");
  co_return *made;
}

task<password_queue::verdict>
password_queue::check(requester who, std::string hash, std::string password) {
  const auto own = AWAIT(wait_for_turn(who, true));
  if (!own.hasher)
    co_return verdict{false, own.wait_ms};
  const auto is_right
    = AWAIT_RESULT(ask(self_, own.hasher, check_hash{hash, password}));
  if (is_right && *is_right)
    wrong_.forget(who.user, who.from.address);
  else if (is_right)
    count_wrong_password(who.user, who.from.address);
  end_turn(own); // after counting, so that the next attempt is throttled
  if (!is_right)
    co_return error_with(errc::internal);
  co_return verdict{*is_right};
}

/// Logs directly instead of through the node's event log (`events`), which
/// merges repeated lines: fail2ban needs one line per failure. Hashing speed
/// bounds the log rate.
void password_queue::count_wrong_password(const std::string& user,
                                          net::address_key address) {
  wrong_.add(user, address, mono_now(self_));
  ++services_->metrics.wrong_password_count;
  services_->audit.sink("msg=wrong_password address="
                        + net::address_text(address) + " user=" + user);
}

task<password_queue::turn> password_queue::wait_for_turn(const requester& who,
                                                         bool is_guess) {
  const job own{
    who, mono_now(self_) + in_ms(limits::password_turn_time), is_guess, {}};
  const auto dropped
    = who.has_token
        ? users_.push(stable_hash(who.user), own)
        : unauthenticated_.push(net::ip_prefix_of(who.from.address), own);
  if (dropped)
    dropped->start.fail(error_with(errc::unavailable));
  take_turns();
  return own.start.get_task();
}

void password_queue::end_turn(const turn& ended) {
  idle_.push_back(ended.hasher);
  take_turns();
}

void password_queue::take_turns() {
  while (!idle_.empty() && !(unauthenticated_.empty() && users_.empty())) {
    auto& first = unauthenticated_next_ ? unauthenticated_ : users_;
    auto& second = unauthenticated_next_ ? users_ : unauthenticated_;
    start_or_fail(*(first.empty() ? second : first).pop());
  }
}

void password_queue::start_or_fail(const job& next) {
  const auto now = mono_now(self_);
  const auto& who = next.who;
  if (who.from.client.has_left() || next.until <= now)
    return next.start.fail(error_with(errc::unavailable));
  const auto wait_ms
    = next.is_guess ? wrong_.wait(who.user, who.from.address, now) : 0;
  if (wait_ms != 0)
    return next.start.succeed(turn{{}, wait_ms});
  unauthenticated_next_ = who.has_token;
  const turn granted{idle_.back()};
  idle_.pop_back();
  next.start.succeed(granted);
}

} // namespace caucus
