// The `day` scenario: schedules user actions at the rates in habits.hpp.
#include "apps/caucus/load/day/busy_day.hpp"

#include "apps/caucus/load/progress.hpp"

#include <algorithm>
#include <chrono>
#include <poll.h>
#include <sstream>
#include <stdexcept>
#include <unistd.h>
#include <utility>

namespace caucus::cli {

namespace {

/// The interval between typing events, as in web/views/composer.js.
constexpr double typing_repeat_seconds = 3;
/// No jitter: unlike real clients, a failed node's users reconnect all at once.
constexpr auto reconnect_pause = std::chrono::milliseconds{100};
constexpr auto input_poll_interval = std::chrono::milliseconds{10};

} // namespace

busy_day::busy_day(load_context& run, const std::string& prefix)
  : run_(run), companies_(plan_companies(prefix, run.options)) {
  run.accounts = create_companies(run, companies_);
  run.client_pool.add(run.accounts, run.plan.user_of_connection);
  for (auto& firm : companies_)
    for (const auto user : firm.online)
      pages_.emplace_back(run, run.client_pool[pages_.size()], firm, user);
  run.client_pool.greet
    = [this](const client& connection) { pages_[connection.number].on_open(); };
  run.client_pool.on_event
    = [this](const client& connection, const frame_item& event) {
        pages_[connection.number].on_event(event);
      };
}

void busy_day::connect_all() {
  progress meter{"users online"};
  const auto& errors = run_.report.totals.errors;
  std::size_t started = 0;
  std::size_t ready = 0;
  (void)run_.loop.run_until(loop::clock::now() + setup_max, [&] {
    while (ready < started && pages_[ready].is_idle())
      meter.show(++ready, pages_.size());
    for (; started < std::min(pages_.size(), ready + opening_max); ++started) {
      open_by_share(pages_[started]);
      pages_[started].connect();
    }
    return ready == pages_.size() || run_.client_pool.lost() > 0
           || !errors.empty();
  });
  if (ready < pages_.size())
    throw std::runtime_error{
      "only " + std::to_string(ready) + " users came online "
      + (errors.empty() ? run_.client_pool.failure() : errors.begin()->first)};
}

void busy_day::start() {
  is_running_ = true;
  run_.client_pool.reconnect = [this](const client& connection) {
    ++run_.report.totals.errors["connection_lost"];
    pages_[connection.number].disconnect();
    return_at(loop::clock::now() + reconnect_pause, connection.number);
  };
  for (const auto& habit : habits::rates)
    schedule(habit, loop::clock::now(), std::ranlux24{random_()});
}

void busy_day::stop() {
  is_running_ = false;
  run_.client_pool.reconnect = {};
  for (const auto user : std::exchange(away_, {}))
    pages_[user].connect();
}

bool busy_day::is_quiet() const {
  return std::ranges::all_of(pages_, &web_page::is_settled);
}

void busy_day::count_losses() {
  auto& totals = run_.report.totals;
  // Messages fetched after a reconnect also count as delivered.
  totals.delivered = totals.expected;
  for (std::size_t i = 0; i < pages_.size(); ++i) {
    totals.delivered -= std::min(totals.delivered, pages_[i].count_missing());
    totals.pending += run_.client_pool[i].pending();
  }
}

busy_day::time_point busy_day::add_seconds(time_point start,
                                           double seconds) const {
  return start + span_of(seconds / run_.options.speed);
}

/// Each habit has its own random numbers, and seeds each action's. All runs
/// thus do nearly the same, which matters because a few messages cause most
/// pushes.
void busy_day::schedule(habits::habit habit, time_point previous,
                        std::ranlux24 numbers) {
  std::exponential_distribution<> pause{
    habit.per_hour * static_cast<double>(pages_.size()) / 3600};
  const auto due = add_seconds(previous, pause(numbers));
  const auto seed = numbers();
  run_.loop.at(due, [this, habit, due, numbers, seed] {
    if (!is_running_)
      return;
    schedule(habit, due, numbers);
    random_.seed(seed);
    // If the chosen user is busy, pick the next one, to maintain the rate.
    const std::size_t first = random_();
    for (std::size_t i = 0; i < pages_.size(); ++i)
      if (const auto user = (first + i) % pages_.size();
          pages_[user].is_idle() && !typing_.contains(user))
        return perform(habit.does, user, due);
  });
}

void busy_day::perform(habits::action action, std::size_t user,
                       time_point due) {
  auto& page = pages_[user];
  if (action != habits::action::roam)
    page.look(action != habits::action::look_away);
  switch (action) {
    case habits::action::look_away: return;
    case habits::action::write: return write(user, due);
    case habits::action::read: return open_unread(page);
    case habits::action::scroll: return page.scroll();
    case habits::action::search: return page.search(random_word(random_));
    case habits::action::roam:
      page.disconnect();
      return return_at(add_seconds(due, habits::roaming_seconds), user);
    case habits::action::leave:
      page.close();
      return return_at(add_seconds(due, habits::absence_seconds), user);
  }
}

void busy_day::write(std::size_t user, time_point due) {
  auto& page = pages_[user];
  open_by_share(page);
  typing_.insert(user);
  for (double at = 0; at < habits::typing_seconds; at += typing_repeat_seconds)
    run_.loop.at(add_seconds(due, at), [&page] { page.type(); });
  const auto typed = add_seconds(due, habits::typing_seconds);
  run_.loop.at(typed, [this, user, typed] {
    typing_.erase(user);
    if (is_running_)
      pages_[user].send(random_sentence(random_), typed);
  });
  if (run_.options.edits
      && std::bernoulli_distribution{habits::edited_share}(random_))
    run_.loop.at(add_seconds(typed, habits::edit_seconds), [this, &page] {
      if (is_running_)
        page.edit(random_sentence(random_));
    });
}

void busy_day::open_unread(web_page& page) {
  std::vector<std::size_t> unread;
  for (std::size_t i = 0; i < page.chats().size(); ++i)
    if (page.chats()[i].unread > 0)
      unread.push_back(i);
  if (unread.empty())
    open_by_share(page);
  else
    page.open(unread[random_() % unread.size()]);
}

void busy_day::open_by_share(web_page& page) {
  std::vector<double> shares;
  for (const auto& each : page.chats())
    shares.push_back(each.room->share);
  page.open(std::discrete_distribution<std::size_t>(shares.begin(),
                                                    shares.end())(random_));
}

void busy_day::return_at(time_point when, std::size_t user) {
  away_.insert(user);
  run_.loop.at(when, [this, user] {
    if (away_.erase(user) > 0)
      pages_[user].connect();
  });
}

void busy_day::follow_input() {
  pollfd input{.fd = STDIN_FILENO, .events = POLLIN, .revents = 0};
  std::string line;
  for (char next = 0;;)
    if (::poll(&input, 1, 0) <= 0)
      (void)run_.loop.run_until(loop::clock::now() + input_poll_interval,
                                [] { return false; });
    else if (::read(input.fd, &next, 1) != 1)
      return;
    else if (next == '\n')
      perform_line(std::exchange(line, {}));
    else
      line += next;
}

void busy_day::perform_line(const std::string& line) {
  std::size_t user = 0;
  std::string verb;
  std::string word;
  std::istringstream{line} >> user >> verb >> word;
  auto& page = pages_.at(user);
  if (verb == "connect")
    return page.connect();
  // Wait for the requests that the previous script line started.
  (void)run_.loop.run_until(loop::clock::now() + setup_max,
                            [&page] { return page.is_idle(); });
  if (verb == "disconnect")
    return page.disconnect();
  if (verb == "close")
    return page.close();
  if (verb == "wait")
    return page.skip_wait();
  if (verb == "look")
    return page.look(word != "away");
  if (verb == "type")
    return page.type();
  if (verb == "send")
    return page.send(word, loop::clock::now());
  if (verb == "edit")
    return page.edit(word);
  if (verb == "scroll")
    return page.scroll();
  if (verb == "search")
    return page.search(word);
  for (std::size_t i = 0; i < page.chats().size(); ++i)
    if (verb == "open" && page.chats()[i].room->conv == word)
      return page.open(i);
  throw std::runtime_error{"unknown action: " + line};
}

} // namespace caucus::cli
