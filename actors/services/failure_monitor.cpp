// Counts the consecutive failures of external services.
#include "actors/services/failure_monitor.hpp"

#include <algorithm>
#include <atomic>

namespace caucus {

namespace {

std::atomic<std::uint64_t> last_failure_monitor_id{0};

} // namespace

std::string printable_cause(std::string_view text) {
  std::string line{text.substr(0, limits::failure_cause_bytes_max)};
  std::ranges::replace_if(
    line, [](unsigned char byte) { return byte < ' ' || byte > '~'; }, ' ');
  return line.erase(line.find_last_not_of(' ') + 1);
}

failure_monitor::failure_monitor(node_problems& problems, event_log& events,
                                 std::string event, cluster::check_ref check)
  : problems_(problems), events_(events), event_(std::move(event)),
    check_(check), id_(++last_failure_monitor_id) {}

failure_monitor::~failure_monitor() {
  clear_all();
}

void failure_monitor::record(const service_failure& failure, mono_ms now) {
  const std::lock_guard lock{mutex_};
  const auto& [service, raw_cause, evidence, user, check] = failure;
  const auto cause = printable_cause(raw_cause);
  const bool is_harmless = evidence == failure_evidence::none;
  const auto [at, is_new]
    = streaks_.try_emplace(service, streak{.first_user = user});
  auto& known = at->second;
  if (std::exchange(known.cause, cause) != cause || is_new)
    events_.add(is_harmless ? log_level::info : log_level::warning,
                event_ + service, {}, cause);
  known.last_at = now;
  if (streaks_.size() > limits::failing_services_max)
    return clear(service);
  if (is_harmless)
    return;
  ++known.failures;
  known.is_credible
    |= evidence != failure_evidence::one_user || user != known.first_user;
  known.is_warning |= evidence == failure_evidence::certain
                      || (known.is_credible
                          && known.failures >= limits::failures_until_warning);
  if (known.is_warning)
    problems_.set(subject_of(service),
                  make_problem(check.value_or(check_),
                               {{"service", service}, {"cause", cause}}));
}

void failure_monitor::clear(const std::string& service) {
  const std::lock_guard lock{mutex_};
  if (const auto removed = streaks_.extract(service))
    problems_.clear(subject_of(removed.key()));
}

void failure_monitor::clear_all() {
  const std::lock_guard lock{mutex_};
  while (!streaks_.empty())
    clear(streaks_.begin()->first);
}

void failure_monitor::expire(mono_ms now) {
  const std::lock_guard lock{mutex_};
  for (auto next = streaks_.begin(); next != streaks_.end();) {
    const auto& [service, known] = *next++;
    if (now - known.last_at >= in_ms(limits::failure_lifetime))
      clear(service);
  }
}

bool failure_monitor::is_empty() const {
  const std::lock_guard lock{mutex_};
  return streaks_.empty();
}

bool failure_monitor::has_warnings() const {
  const std::lock_guard lock{mutex_};
  return std::ranges::any_of(
    streaks_, [](const auto& entry) { return entry.second.is_warning; });
}

std::string failure_monitor::subject_of(const std::string& service) const {
  return event_ + service + ' ' + std::to_string(id_);
}

} // namespace caucus
