// Operational logging for actors. Repeated events are merged into one line.
#include "actors/runtime/event_log.hpp"

#include "model/limits.hpp"

#include <algorithm>

namespace caucus {

namespace {

/// Writes numbers as ranges: "0-12,40".
std::string ranges(const std::set<std::uint64_t>& numbers) {
  std::string out;
  for (auto i = numbers.begin(); i != numbers.end(); ++i) {
    const auto first = *i;
    auto last = first;
    while (std::next(i) != numbers.end() && *std::next(i) == last + 1)
      last = *++i;
    out += (out.empty() ? "" : ",") + std::to_string(first);
    if (last != first)
      out += '-' + std::to_string(last);
  }
  return out;
}

/// Quotes the text on one line. Embedded double quotes become single quotes.
std::string quoted(std::string text) {
  std::replace(text.begin(), text.end(), '\n', ' ');
  std::replace(text.begin(), text.end(), '"', '\'');
  return '"' + text + '"';
}

} // namespace

void event_log::add(log_level level, std::string_view event,
                    event_subject about, std::string_view why) {
  const std::lock_guard lock{mutex_};
  auto i = groups_.find(event);
  if (i == groups_.end())
    i = groups_.emplace(event, group{}).first;
  auto& events = i->second;
  events.level = std::max(events.level, level);
  events.kind = about.kind;
  if (!about.kind.empty())
    events.numbers.insert(about.number);
  events.why = why;
  ++events.times;
}

std::vector<event_log::line> event_log::take(mono_ms now) {
  const std::lock_guard lock{mutex_};
  std::vector<line> out;
  for (auto i = groups_.begin(); i != groups_.end();) {
    auto& events = i->second;
    if (events.due == 0)
      events.due = now + in_ms(limits::event_gather);
    if (now < events.due) {
      ++i;
    } else if (events.times == 0) {
      i = groups_.erase(i);
    } else {
      out.push_back(line_of(i->first, events));
      events = {};
      events.due = now + in_ms(limits::event_repeat_min);
      ++i;
    }
  }
  return out;
}

std::vector<event_log::line> event_log::take_all() {
  const std::lock_guard lock{mutex_};
  std::vector<line> out;
  for (const auto& [event, events] : groups_)
    if (events.times > 0)
      out.push_back(line_of(event, events));
  groups_.clear();
  return out;
}

event_log::line event_log::line_of(const std::string& event,
                                   const group& events) {
  auto text = "msg=" + event;
  if (!events.numbers.empty())
    text += ' ' + events.kind + (events.numbers.size() > 1 ? "s=" : "=")
            + ranges(events.numbers);
  if (events.times > std::max<std::size_t>(events.numbers.size(), 1))
    text += " times=" + std::to_string(events.times);
  if (!events.why.empty())
    text += " reason=" + quoted(events.why);
  return {events.level, std::move(text)};
}

} // namespace caucus
