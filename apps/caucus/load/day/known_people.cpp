// Tracks which profiles and presence a simulated web client must fetch. Mirrors
// the caching in the real web client.
#include "apps/caucus/load/day/known_people.hpp"

#include "apps/caucus/load/frames.hpp"

#include <fmt/format.h>

#include <cstddef>
#include <utility>
#include <vector>

namespace caucus::cli {

namespace {

/// Builds a request's `users` field from up to 100 users in `chosen`, and
/// removes them from `wanted`.
std::string take_users_field(const company& firm, people_set chosen,
                             people_set& wanted) {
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

void known_names::want(const people_set& people) {
  wanted_ |= people & ~fresh_;
  fresh_ |= people;
}

bool known_names::take_author(std::size_t person) {
  const bool was_fresh = fresh_[person];
  fresh_.set(person);
  return !was_fresh;
}

std::string known_names::begin_request(const company& firm) {
  if (wanted_.reset(firm.size).none() || std::exchange(is_loading_, true))
    return {};
  return take_users_field(firm, wanted_, wanted_);
}

void known_presence::want(const people_set& people, bool with_last_seen) {
  const auto& offline = by_status_.front();
  const auto whole = people & (with_last_seen ? ~known_ | offline : ~known_);
  wanted_ |= (people & ~fresh_status_) | (whole & ~fresh_last_seen_);
  fresh_status_ |= people;
  fresh_last_seen_ |= whole;
}

void known_presence::mark_unverified(const people_set& people) {
  fresh_status_ &= ~people;
  fresh_last_seen_ &= ~people;
}

void known_presence::set_status(const people_set& people,
                                std::string_view status) {
  known_ |= people;
  for (std::size_t i = 0; i < statuses.size(); ++i)
    by_status_[i] = statuses[i] == status ? by_status_[i] | people
                                          : by_status_[i] & ~people;
}

void known_presence::take(const company& firm, std::string_view row) {
  const auto person = firm.person_of(string_after(row, R"("user")"));
  set_status(people_set{}.set(person), string_after(row, R"("status")"));
  fresh_status_.set(person);
  fresh_last_seen_.set(person);
  wanted_.reset(person);
}

std::string known_presence::begin_request(const company& firm) {
  if (wanted_.reset(firm.size).none() || std::exchange(is_loading_, true))
    return {};
  const auto to_confirm = wanted_ & ~fresh_last_seen_;
  if (to_confirm.none())
    return take_users_field(firm, wanted_, wanted_);
  constexpr std::size_t minority_max = 16;
  people_set chosen;
  people_set majority;
  std::string_view unless;
  for (std::size_t i = 0; i < statuses.size(); ++i) {
    const auto people = to_confirm & by_status_[i];
    if (people.count() <= minority_max)
      chosen |= people;
    if (people.count() > majority.count()) {
      majority = people;
      unless = statuses[i];
    }
  }
  const auto users = take_users_field(firm, chosen | majority, wanted_);
  set_status(to_confirm & ~wanted_, unless); // the response has the exceptions
  return fmt::format(R"({},"unless":"{}")", users, unless);
}

} // namespace caucus::cli
