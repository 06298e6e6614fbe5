// Runs events in the order of their simulated time.
#include "tests/simulator/cluster/event_loop.hpp"

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <utility>

namespace caucus::simulator {

namespace {

constexpr auto is_later = [](const event& a, const event& b) {
  return a.time != b.time ? a.time > b.time : a.number > b.number;
};

/// Shortens the long runs of `x` that make message bodies large.
std::string omit_padding(std::string_view line) {
  constexpr std::string_view padding = "xxxxxxxxxxxxxxxx";
  std::string shortened;
  for (std::size_t at; (at = line.find(padding)) != line.npos;) {
    shortened.append(line.substr(0, at)).append("xxx...");
    line.remove_prefix(std::min(line.find_first_not_of('x', at), line.size()));
  }
  return shortened.append(line);
}

} // namespace

void event_loop::after(micros delay, action run, event_owner* owner) {
  events_.push_back(
    {now_ + std::max<micros>(delay, 0), ++created_, owner, std::move(run)});
  std::push_heap(events_.begin(), events_.end(), is_later);
}

void event_loop::resume(event_owner& owner) {
  owner.is_paused = false;
  for (auto& late : std::exchange(owner.overdue, {})) {
    events_.push_back(std::move(late));
    std::push_heap(events_.begin(), events_.end(), is_later);
  }
}

void event_loop::run_for(micros duration) {
  const auto end = now_ + duration;
  while (!events_.empty() && events_.front().time <= end) {
    std::pop_heap(events_.begin(), events_.end(), is_later);
    auto next = std::move(events_.back());
    events_.pop_back();
    now_ = std::max(now_, next.time);
    running_ = next.owner;
    // Keep a dead process's events too: a crash runs no destructors.
    if (next.owner && (next.owner->is_paused || next.owner->is_dead))
      next.owner->overdue.push_back(std::move(next));
    else
      next.run();
  }
  running_ = nullptr;
  now_ = end;
}

void event_loop::print(const std::string& line) const {
  std::printf("%10.6f %-2s %s\n", static_cast<double>(now_) / second,
              running_ ? running_->name.c_str() : "-",
              omit_padding(line).c_str());
}

void event_loop::fail(std::string_view reason) const {
  print("FAILED: " + std::string{reason});
  std::fflush(stdout);
  std::_Exit(1);
}

} // namespace caucus::simulator
