// Tracks which profiles and presence a simulated web client must fetch. Mirrors
// the caching in the real web client.
#include "apps/caucus/load/day/known_users.hpp"

#include "apps/caucus/load/frames.hpp"

#include <fmt/format.h>

#include <cstddef>
#include <utility>
#include <vector>

namespace caucus::cli {

namespace {

/// Builds a request's `users` field from up to 100 users in `chosen`, and
/// removes them from `wanted`.
std::string take_users_field(const company& firm, user_set chosen,
                             user_set& wanted) {
  constexpr std::size_t batch_max = 100;
  std::vector<std::string> users;
  for (std::size_t i = 0; i < firm.size && users.size() < batch_max; ++i)
    if (chosen[i]) {
      users.push_back(firm.user_of(i));
      wanted.reset(i);
    }
  return fmt::format(R"(,"users":["{}"])", fmt::join(users, R"(",")"));
}

} // namespace

void known_names::want(const user_set& users) {
  wanted_ |= users & ~fresh_;
  fresh_ |= users;
}

bool known_names::take_author(std::size_t user) {
  const bool was_fresh = fresh_[user];
  fresh_.set(user);
  return !was_fresh;
}

std::string known_names::begin_request(const company& firm) {
  if (wanted_.reset(firm.size).none() || std::exchange(is_loading_, true))
    return {};
  return take_users_field(firm, wanted_, wanted_);
}

void known_presence::want(const user_set& users, bool with_last_seen) {
  const auto& offline = by_status_.front();
  const auto whole = users & (with_last_seen ? ~known_ | offline : ~known_);
  wanted_ |= (users & ~fresh_status_) | (whole & ~fresh_last_seen_);
  fresh_status_ |= users;
  fresh_last_seen_ |= whole;
}

void known_presence::mark_unverified(const user_set& users) {
  fresh_status_ &= ~users;
  fresh_last_seen_ &= ~users;
}

void known_presence::set_status(const user_set& users,
                                std::string_view status) {
  known_ |= users;
  for (std::size_t i = 0; i < statuses.size(); ++i)
    by_status_[i]
      = statuses[i] == status ? by_status_[i] | users : by_status_[i] & ~users;
}

void known_presence::take(const company& firm, std::string_view row) {
  const auto user = firm.index_of_user(string_after(row, R"("user")"));
  set_status(user_set{}.set(user), string_after(row, R"("status")"));
  fresh_status_.set(user);
  fresh_last_seen_.set(user);
  wanted_.reset(user);
}

std::string known_presence::begin_request(const company& firm) {
  if (wanted_.reset(firm.size).none() || std::exchange(is_loading_, true))
    return {};
  const auto to_confirm = wanted_ & ~fresh_last_seen_;
  if (to_confirm.none())
    return take_users_field(firm, wanted_, wanted_);
  constexpr std::size_t minority_max = 16;
  user_set chosen;
  user_set majority;
  std::string_view unless;
  for (std::size_t i = 0; i < statuses.size(); ++i) {
    const auto with_status = to_confirm & by_status_[i];
    if (with_status.count() <= minority_max)
      chosen |= with_status;
    if (with_status.count() > majority.count()) {
      majority = with_status;
      unless = statuses[i];
    }
  }
  const auto users = take_users_field(firm, chosen | majority, wanted_);
  set_status(to_confirm & ~wanted_, unless); // the response has the exceptions
  return fmt::format(R"({},"unless":"{}")", users, unless);
}

} // namespace caucus::cli
