// Evaluates the health checks that depend on one node's counters and gauges.
#include "cluster/health/node_checker.hpp"

#include "cluster/health/activities.hpp"
#include "model/cluster/backup_status.hpp"
#include "model/limits/health.hpp"
#include "support/utc_time.hpp"

#include <utility>

namespace caucus::cluster {

namespace {

/// Whether a user cannot chat at all without this request.
bool is_essential(std::string_view request) {
  return request == "connect" || request == "login" || request == "hello"
         || request == "msg.send";
}

bool is_backup_overdue(const node_measurements& measured, unix_ms now) {
  const auto allowed = std::max<std::chrono::seconds>(
    limits::backup_age_max, 2 * measured.backup_interval);
  return measured.last_backup_ms
         && now - *measured.last_backup_ms > in_ms(allowed);
}

std::string format_date(unix_ms time) {
  return format_utc(time, "%Y-%m-%d %H:%M UTC");
}

} // namespace

std::optional<node_problem>
check_certificate(const loaded_certificate& certificate, unix_ms now) {
  const auto& [file, is_for_clients, not_before, not_after, chain_not_before,
               chain_not_after]
    = certificate;
  const auto report_invalid = [&](check_ref check, unix_ms begin, unix_ms end) {
    const auto why = now > end ? "expired on " + format_date(end)
                               : "is not valid until " + format_date(begin);
    return make_problem(
      check, {{"file", certificate.file}, {"expired_or_not_yet_valid", why}});
  };
  if (now < not_before || now > not_after)
    return report_invalid(is_for_clients
                            ? check_ref{"client_certificate_invalid"}
                            : check_ref{"cluster_certificate_invalid"},
                          not_before, not_after);
  // Only a warning, because peers may know another path to a trusted root.
  if (now < chain_not_before || now > chain_not_after)
    return report_invalid("certificate_chain_invalid", chain_not_before,
                          chain_not_after);
  const auto notice
    = std::min(in_ms(limits::certificate_notice),
               (not_after - not_before) / limits::certificate_notice_divisor);
  if (now > chain_not_after - notice)
    return make_problem(
      "certificate_expiring",
      {{"file", file}, {"date", format_date(chain_not_after)}});
  return std::nullopt;
}

std::vector<node_problem>
node_checker::update(const node_measurements& measured, mono_ms now,
                     unix_ms wall_ms) {
  now_ = now;
  for (const auto& certificate : measured.certificates)
    if (auto problem = check_certificate(certificate, wall_ms))
      found_.push_back(std::move(*problem));
  check_hangs(measured.hanging);
  check_errors(measured);
  check_symptom("slow_sends", measured.slow_sends, limits::degraded_percent);
  check_symptom("slow_delivery", measured.slow_deliveries,
                limits::degraded_percent);
  check_symptom("searches_incomplete", measured.incomplete_searches,
                limits::degraded_percent);
  check_symptom("overloaded", measured.overload_rejections,
                limits::failed_percent);
  check_condition("many_connections",
                  100 * measured.connections > limits::many_connections_percent
                                                 * measured.connections_max);
  check_condition("disk_nearly_full", measured.is_disk_nearly_full);
  check_condition("link_relayed", measured.is_link_relayed);
  check_condition("purge_overdue", measured.is_purge_pending);
  check_condition("upgrade_unfinished", measured.is_upgrade_pending);
  check_condition("invariant_broken", measured.has_broken_invariant);
  check_condition("webhook_behind",
                  measured.webhooks_caught_up_ms != 0
                    && wall_ms - measured.webhooks_caught_up_ms
                         > in_ms(limits::webhook_lag_max));
  check_condition("backup_overdue", is_backup_overdue(measured, wall_ms));
  return std::exchange(found_, {});
}

void node_checker::check_hangs(std::set<std::string> hanging) {
  if (hanging.erase(std::string{activities::client_reads}) > 0)
    found_.push_back(make_problem("reads_hanging"));
  if (hanging.erase(std::string{backup_activity}) > 0)
    found_.push_back(make_problem("backup_hanging"));
  std::string names;
  for (const auto& activity : hanging)
    names += (names.empty() ? "" : ", ") + activity;
  if (!names.empty())
    found_.push_back(make_problem("work_hanging", {{"activities", names}}));
}

bool node_checker::symptom::fails_rarely(mono_ms now) const {
  if (failed_at.size() < limits::symptom_failures)
    return false;
  auto interval = in_ms(limits::symptom_memory);
  for (std::size_t i = 1; i < failed_at.size(); ++i)
    interval = std::min(interval, failed_at[i] - failed_at[i - 1]);
  return now - failed_at.back() <= limits::symptom_intervals * interval;
}

/// Good samples do not end a symptom, because one user's requests may fail
/// while other users' requests succeed. Only limits::symptom_gap does.
bool node_checker::has_symptom(check_ref check, const std::string& request,
                               request_counts counts, unsigned percent) {
  auto& seen = symptoms_[std::string{check->name} + ' ' + request];
  const auto before = std::exchange(seen.counted, counts);
  const auto bad = counts.bad - before.bad;
  if (now_ - seen.last_at > in_ms(limits::symptom_gap))
    seen.first_at.reset();
  if (bad > 0 && 100 * bad >= percent * (counts.total - before.total)) {
    seen.first_at = seen.first_at.value_or(now_);
    seen.last_at = now_;
  }
  auto& failed_at = seen.failed_at;
  if (counts.total - before.total > bad
      || (!failed_at.empty()
          && now_ - failed_at.back() > in_ms(limits::symptom_memory)))
    failed_at.clear();
  if (bad > 0 && counts.total - before.total <= bad) {
    if (!failed_at.empty()
        && now_ - failed_at.back() <= in_ms(limits::symptom_gap))
      failed_at.pop_back(); // a retry
    failed_at.push_back(now_);
  }
  if (failed_at.size() > limits::symptom_failures)
    failed_at.erase(failed_at.begin());
  const auto delay = in_ms(check->delay);
  return (seen.first_at && seen.last_at - *seen.first_at >= delay)
         || seen.fails_rarely(now_);
}

/// Judges each kind of request by itself, so that frequent requests that work,
/// such as receipts, do not hide a rare one that always fails.
void node_checker::check_errors(const node_measurements& measured) {
  const auto check = [&](check_ref which, bool for_essential) {
    std::string requests;
    for (const auto& [request, counts] : measured.errors)
      if (is_essential(request) == for_essential
          && has_symptom(which, request, counts, limits::failed_percent))
        requests += (requests.empty() ? "" : ", ") + request;
    if (!requests.empty())
      found_.push_back(make_problem(which, {{"requests", requests}}));
  };
  check("chat_failing", true);
  check("requests_failing", false);
}

void node_checker::check_symptom(check_ref check, request_counts counts,
                                 unsigned percent) {
  if (has_symptom(check, {}, counts, percent))
    found_.push_back(make_problem(check));
}

void node_checker::check_condition(check_ref check, bool is_failing) {
  if (!is_failing) {
    failing_since_.erase(check->name);
    return;
  }
  const auto since
    = failing_since_.try_emplace(check->name, now_).first->second;
  if (now_ - since >= in_ms(check->delay))
    found_.push_back(make_problem(check));
}

} // namespace caucus::cluster
