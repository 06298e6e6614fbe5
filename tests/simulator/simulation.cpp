// The phases of a run: start a cluster, inject faults under load, heal, check.
#include "tests/simulator/simulation.hpp"

#include "actors/messages/type_ids.hpp"
#include "tests/simulator/cluster/checks.hpp"
#include "tests/simulator/cluster/faults.hpp"
#include "tests/simulator/cluster/globals.hpp"

#include <cstdio>

// Exists only in the `coverage` build.
extern "C" [[gnu::weak]] int __llvm_profile_write_file();

namespace caucus::simulator {

namespace {

constexpr micros phase_time_max = 300 * second;
/// With the wait for convergence, this outlasts the model's `recovery_time`.
constexpr micros idle_time = 4 * second;

class simulation final : public world {
public:
  explicit simulation(event_loop& loop)
    : loop_(loop), site_{.loop = loop,
                         .node_count
                         = loop.random().one_of<std::size_t>({1, 3, 3, 3, 5})} {
  }

  void run() {
    site_.settings = clients_->choose_settings();
    if (random().percent(30)) // so that self-healing starts during a fault
      site_.settings["replace-after"] = "2s";
    site_.serve = std::bind_front(&workload::serve, clients_.get());
    if (node_count() > 1 && random().percent(15)) {
      site_.links.spread_out(node_count());
      raise_limits_for_distance(loop_);
    }
    start_cluster();
    bool is_set_up = false;
    clients_->set_up([&is_set_up] { is_set_up = true; });
    run_phase("setup", [&] { return is_set_up ? "" : "the clients wait"; });
    const auto duration = random().between(15, 30) * second;
    loop_.trace("PHASE faults");
    clients_->start(duration);
    faults_.start(duration,
                  std::bind_front(&workload::react_to, clients_.get()));
    if (random().percent(20))
      degrade_one_node(duration);
    else
      loop_.run_for(duration);
    heal_and_converge();
    run_single_faults();
    clients_->probe();
    run_phase("convergence", [this] { return clients_->find_unconverged(); });
    clients_->finish();
    run_phase("readiness", [this] { return find_unready(); });
    run_phase("balancing", [this] { return find_misplaced_leader(nodes_); });
    run_phase("draining", [this] { return find_unfinished_work(nodes_); });
    if (const auto found = find_unequal_row(nodes_); !found.empty())
      fail("replicas differ: " + found);
    if (const auto found = find_scrub_alarm(nodes_); !found.empty())
      fail("a scrub has raised a false alarm: " + found);
    for (auto& node : nodes_)
      if (node.services().metrics.commands.invalid().duration_us.count() > 0)
        fail("a generator has sent a malformed command; look for bad_request");
    std::printf(summary_format, node_count(), clients_->acknowledged_writes(),
                faults().size(), static_cast<std::size_t>(now() / second));
  }

  micros now() const override { return loop_.now(); }
  std::int64_t unix_time_ms() const override { return loop_.unix_time_ms(); }
  random_source& random() override { return loop_.random(); }
  void after(micros delay, action run) override {
    loop_.after(delay, std::move(run));
  }
  std::size_t node_count() const override { return site_.node_count; }
  std::shared_ptr<client_socket> connect(std::size_t node, std::string name,
                                         socket_events events) override {
    return nodes_.at(node).connect(std::move(name), std::move(events));
  }
  void http(std::size_t node, http_request request,
            std::function<void(http_response)> done) override {
    nodes_.at(node).http(std::move(request), std::move(done));
  }
  std::string admin_token() const override { return nodes_[0].admin_token(); }
  bool is_in_busy_shard(std::string_view user) const override {
    return faults_.is_busy(shard_of(user_id{std::string{user}}));
  }
  const std::vector<fault>& faults() const override {
    return faults_.history();
  }
  void trace(std::string_view line) override { loop_.trace(line); }
  [[noreturn]] void fail(std::string_view reason) override {
    loop_.fail(reason);
  }

private:
  /// As in production, three nodes bootstrap and the others join. Replicas are
  /// still moving to those when the faults begin.
  void start_cluster() {
    std::vector<machine*> first;
    while (nodes_.size() < std::min(node_count(), limits::replicas_wanted))
      first.push_back(&nodes_.emplace_back(site_, nodes_.size()));
    machine::bootstrap(first);
    while (nodes_.size() < node_count())
      nodes_.emplace_back(site_, nodes_.size()).join(*random().pick(first));
    run_phase("bootstrap", [this] { return find_unready(); });
  }

  /// A node with a slow network or disk must give up its shards, and must not
  /// get them back while the fault lasts. It outlasts the other faults.
  void degrade_one_node(micros duration) {
    auto& target = random().pick(nodes_);
    const auto how = node_count() > 1 && random().percent(60)
                       ? lead_obstacle::slow_network
                       : lead_obstacle::slow_disk;
    if (how == lead_obstacle::slow_network)
      raise_limits_for_slow_network(loop_);
    const auto repair = faults_.degrade(target, how);
    loop_.run_for(duration);
    run_phase("other faults", [this] { return find_ongoing_fault(1); });
    const auto find = [&] {
      // The clients have stopped, and only writes reveal a slow disk.
      caf::anon_send(target.services().actors.router,
                     read_barrier{control_shard});
      const auto unknown = find_unknown_obstacle(nodes_, target, how);
      return unknown.empty() ? find_leadership_of(nodes_, target) : unknown;
    };
    // It may still win the election of a shard whose leader has just crashed,
    // or steps down only when its quorum has been unreachable for a while.
    loop_.run_for(3 * second);
    run_phase("elections", [this] { return find_unready(); });
    run_phase("leadership transfer", find);
    loop_.run_for(in_ms(limits::leader_settle) * millisecond + second);
    if (const auto found = find_leadership_of(nodes_, target); !found.empty())
      fail("during a lasting fault: " + found);
    // A peer forgets the obstacle while a direct link replaces a relayed one.
    run_phase("obstacle reports", find);
    repair();
  }

  std::string find_ongoing_fault(std::ptrdiff_t allowed = 0) const {
    return std::ranges::count(faults(), fault::ongoing, &fault::end) > allowed
             ? "a fault continues"
             : "";
  }

  void heal_and_converge() {
    run_phase("healing", [this] { return find_ongoing_fault(); });
    clients_->stop();
    run_phase("convergence", [this] { return clients_->find_unconverged(); });
  }

  /// Among many faults, one makes clients resync and so repairs what another
  /// has lost. Here, each fault must be repaired on its own.
  void run_single_faults() {
    for (std::size_t round = 0; round < (node_count() > 1 ? 7 : 2); ++round) {
      loop_.run_for(idle_time);
      loop_.trace("PHASE single fault");
      faults_.inject_single(round);
      clients_->race_with_fault();
      loop_.run_for(second);
      heal_and_converge();
    }
  }

  std::string find_unready() {
    for (auto& node : nodes_)
      if (!node.is_ready())
        return node.running().name + " is not ready";
    return {};
  }

  /// Runs until `find_pending` returns an empty string.
  void run_phase(const std::string& name,
                 const std::function<std::string()>& find_pending) {
    loop_.trace("PHASE ", name);
    const auto deadline = now() + phase_time_max;
    for (std::string last;; loop_.run_for(second / 4)) {
      const auto pending = find_pending();
      if (pending.empty())
        return;
      if (now() > deadline)
        fail(name + " does not end: " + pending);
      if (std::exchange(last, pending) != pending)
        loop_.trace("waiting: ", pending);
    }
  }

  event_loop& loop_;
  data_centre site_;
  machines nodes_;
  fault_injector faults_{site_, nodes_};
  std::unique_ptr<workload> clients_ = make_workload(*this);
};

} // namespace

void run_seed(std::uint64_t seed, trace_level level) {
  event_loop loop{seed, level};
  capture_libraries(loop);
  draw_small_limits(loop);
  init_meta_objects();
  simulation cluster{loop};
  cluster.run();
  std::fflush(stdout);
  if (__llvm_profile_write_file != nullptr)
    __llvm_profile_write_file();
  std::_Exit(0); // the actor systems would wait for their actors
}

} // namespace caucus::simulator
