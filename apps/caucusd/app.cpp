// The caucusd main loop: runs one node until a signal stops it.
#include "apps/caucusd/app.hpp"

#include "actors/messages/type_ids.hpp"
#include "apps/caucusd/config/config.hpp"
#include "apps/caucusd/config/dry_run.hpp"
#include "apps/caucusd/data_directory/address_file.hpp"
#include "apps/caucusd/data_directory/unused_directory.hpp"
#include "apps/caucusd/health/damage_notice.hpp"
#include "apps/caucusd/log.hpp"
#include "apps/caucusd/node.hpp"
#include "apps/caucusd/restore/repair.hpp"
#include "apps/caucusd/service_manager.hpp"
#include "auth/password.hpp"
#include "model/limits.hpp"
#include "model/limits/health.hpp"
#include "storage/backup/destination.hpp"

#include <spdlog/spdlog.h>
#include <sys/stat.h>

#include <csignal>
#include <initializer_list>
#include <iostream>
#include <string>
#include <string_view>
#include <unistd.h>

namespace caucus::node {

namespace {

constexpr int cannot_start = 2;

sigset_t set_of(std::initializer_list<int> signals) {
  sigset_t set;
  sigemptyset(&set);
  for (const int one : signals)
    sigaddset(&set, one);
  return set;
}

/// The signals that stop the node.
const sigset_t stop_signals = set_of({SIGTERM, SIGINT, SIGQUIT});
/// The signals that the main thread handles: the stop signals, and those that a
/// closing terminal, systemctl, logrotate or certbot may send.
const sigset_t taken_signals
  = set_of({SIGTERM, SIGINT, SIGQUIT, SIGHUP, SIGUSR1, SIGUSR2});

/// Blocks or ignores signals whose default action would kill or suspend the
/// process. Call before starting threads, which inherit the signal mask.
void take_signals() {
  pthread_sigmask(SIG_BLOCK, &taken_signals, nullptr);
  // Signals such as SIGPIPE and SIGXFSZ are safe to ignore, because the system
  // call also returns an error.
  for (const int one : {SIGPIPE, SIGXFSZ, SIGXCPU, SIGALRM, SIGVTALRM, SIGPROF,
                        SIGIO, SIGPWR, SIGSTKFLT, SIGTTOU})
    std::signal(one, SIG_IGN);
  for (int one = SIGRTMIN; one <= SIGRTMAX;
       ++one) // sent by systemd and debuggers
    std::signal(one, SIG_IGN);
}

int fail_startup(std::string_view why) {
  std::cerr << "caucusd: " << why << '\n';
  return cannot_start;
}

/// Returns the exit code of --check-config.
int report_dry_run(const config& settings) {
  const auto warnings = dry_run(settings);
  if (!warnings)
    return fail_startup(warnings.error());
  for (const auto& warning : *warnings)
    std::cout << "Warning: " << describe_warning(warning) << '\n';
  std::cout << "The configuration is valid. Not checked: stored data, port "
               "availability, file and backup storage, and remote services.\n"
            << "Resources: "
            << describe_sizing(settings.sizes, settings.allowed) << '\n';
  return 0;
}

/// Waits for a signal. Meanwhile, reloads renewed certificates, and once the
/// node is ready, logs the URL for creating the first operator, if one is
/// needed.
int await_signal(node& self, bool& has_announced) {
  constexpr timespec rediscover{.tv_sec = 0, .tv_nsec = 20'000'000};
  constexpr timespec recheck{.tv_sec = limits::health_sample_interval.count(),
                             .tv_nsec = 0};
  auto check_at = std::chrono::steady_clock::now();
  for (;;) {
    has_announced = has_announced || self.announce_setup();
    const int signal = sigtimedwait(&taken_signals, nullptr,
                                    has_announced ? &recheck : &rediscover);
    if (signal > 0)
      return signal;
    if (const auto now = std::chrono::steady_clock::now(); now >= check_at) {
      check_at = now + limits::health_sample_interval;
      self.reload_certificates();
    }
  }
}

/// Records the node's URL in the data directory for `caucus admin`, and
/// notifies systemd that the client port is open. Call only once.
void announce_port(const node& self, const config& settings) {
  const auto here = join_address({reachable_host(settings.host), self.port()});
  if (const auto written = leave_address(settings.data, self.scheme() + here);
      !written)
    spdlog::warn("msg=address_not_left reason=\"{}\"", written.error());
  notify_service_ready();
}

/// Serves clients until a signal stops the node. Returns the exit code.
int serve(node& self, const config& settings, bool has_waited) {
  spdlog::info("msg=listening url={}{}/ data={} node={} pid={}", self.scheme(),
               join_address({settings.host, self.port()}),
               settings.data.string(), self.number(), ::getpid());
  if (!has_waited)
    announce_port(self, settings);
  bool has_announced = false;
  int signal = await_signal(self, has_announced);
  for (; sigismember(&stop_signals, signal) == 0;
       signal = await_signal(self, has_announced))
    if (signal != SIGHUP)
      spdlog::info("msg=signal_ignored signal={}", signal);
    else if (!self.reload())
      spdlog::info("msg=nothing_to_reload signal={}", signal);
  spdlog::info("msg=stopping signal={}", signal);
  // A second signal kills the process during a slow shutdown. That is safe,
  // because acknowledged writes are on disk. A node that was removed from the
  // cluster has sent itself SIGTERM, so the operator's first signal must not
  // count as the second.
  if (!self.removed())
    pthread_sigmask(SIG_UNBLOCK, &stop_signals, nullptr);
  if (const auto stopped = self.stop(); !stopped) {
    spdlog::critical("msg=data_lost reason=\"{}\"", stopped.error());
    return 1;
  }
  spdlog::info("msg=stopped");
  return 0;
}

void log_limits(const config& settings) {
  const auto& shares = settings.sizes.files;
  spdlog::info("msg=file_limit files={} connections_max={} store_files={}",
               settings.allowed.files, shares.connections, shares.store);
  spdlog::info("msg=resources {}",
               describe_sizing(settings.sizes, settings.allowed));
}

/// Returns the exit code.
int run_node(node& self, const config& settings) {
  bool asked = false;
  const auto stopped = [&asked, &self] {
    const timespec now{};
    // Handle SIGHUP during startup too, so that a wrong cluster secret can be
    // fixed.
    if (const auto hangup = set_of({SIGHUP});
        sigtimedwait(&hangup, nullptr, &now) > 0)
      self.reload();
    asked = asked || sigtimedwait(&stop_signals, nullptr, &now) > 0;
    return asked;
  };
  bool has_waited = false;
  const auto on_waiting = [&] {
    has_waited = true;
    announce_port(self, settings);
  };
  if (const auto started = self.start({on_waiting, stopped}); !started) {
    if (!asked)
      return fail_startup(started.error());
    spdlog::info("msg=stopped reason=\"{}\"", started.error());
    return 0;
  }
  log_limits(settings);
  return serve(self, settings, has_waited);
}

int open_and_run(const storage::database_options& options,
                 const config& settings, damage_notice& notice) {
  auto opened = open_data_directory(options, settings.cluster);
  if (!opened)
    return fail_startup(opened.error());
  node self{settings, std::move(*opened)};
  notice.use_map_of(self.services());
  return run_node(self, settings);
}

/// Where this node's backups are, or an empty string if it has none.
std::string find_backups(const config& options) {
  if (const auto& to = options.backup.to;
      !to.empty() && to != backups::option_none)
    return to;
  std::error_code error;
  if (!std::filesystem::exists(options.data, error))
    return {};
  const auto directory = backups::find_default_directory(options.data);
  const bool is_empty = std::filesystem::is_empty(directory, error);
  return is_empty || error ? "" : directory.string();
}

} // namespace

int run(int argc, const char* const* argv) {
  take_signals();
  guard_stderr();
  ::umask(077); // data files contain messages and password hashes
  auto settings = parse(argc, argv);
  if (!settings)
    return settings.error();
  start_logging(settings->check_config ? "off" : settings->log_level);
  if (settings->repair)
    return repair_directory(
      {settings->data, find_backups(*settings), settings->accepts_loss});
  const auto files = settings->allowed.files;
  if (files < limits::files_min)
    return fail_startup("the open file limit (ulimit -n) is "
                        + std::to_string(files) + "; raise it to at least "
                        + std::to_string(limits::files_min));
  if (!auth::initialise())
    return fail_startup("the system has no source of random numbers");
  init_meta_objects();
  if (settings->check_config)
    return report_dry_run(*settings);

  storage::database_options options;
  options.dir = settings->data;
  options.block_cache_bytes = settings->sizes.block_cache_mib << 20;
  options.cache_percent = settings->sizes.cache_percent;
  options.open_files_max = settings->sizes.files.store;
  options.background_jobs = settings->sizes.background_jobs;
  options.appliers = settings->sizes.applier_threads;
  damage_notice notice{*settings};
  const int code = open_and_run(options, *settings, notice);
  if (code == cannot_start)
    notice.send();
  return code;
}

} // namespace caucus::node
