// Sends items of 200 bytes from one node to another over a real inter-node
// connection on loopback, with and without TLS. The argument is the number of
// items sent at once. Both nodes run in this process, so the figures include
// both ends. The baseline writes the same bytes to a TCP socket.
#include "actors/runtime/scheduler.hpp"
#include "bench/io_fixture.hpp"
#include "tests/fixtures/cluster/gate_node.hpp"
#include "tests/fixtures/cluster/link_nodes.hpp"

#include <benchmark/benchmark.h>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/write.hpp>

#include <chrono>
#include <thread>

namespace caucus::bench {

namespace {

constexpr std::size_t item_bytes = 200;
constexpr auto up_max = std::chrono::seconds{10};

/// A fake actor that counts the items that it receives from the other node.
class counting : public caf::event_based_actor {
public:
  counting(caf::actor_config& cfg, frame_counter& into)
    : caf::event_based_actor(cfg) {
    set_default_handler([&into](caf::scheduled_actor*, caf::message&) {
      into.add();
      return caf::skippable_result{caf::message{}};
    });
  }
  caf::behavior make_behavior() override {
    return {[](caf::unit_t) {}};
  }
};

class linked_node {
public:
  linked_node(std::uint16_t id, const remoting_options& options)
    : config_(options), system_(config_),
      parts_(node_id{id}, boot_id{100u + id},
             [this](const std::string& who, const auto&) {
               // This benchmark sends only to Raft replicas, so other actors
               // use a separate counter.
               auto made
                 = system_.spawn<counting>(who == "replica" ? items : others_);
               all_.push_back(made);
               return made;
             }) {
    lock_down(system_);
    link_manager_ = spawn_link_manager(
      system_, parts_.deps([this] { return spawn_dialer(system_); }));
    gate_
      = spawn_gate(system_, [parts = gate_parts{link_manager_, parts_.join}] {
          return parts;
        });
    port_ = open_gate(system_, gate_, options).value();
  }

  ~linked_node() {
    close_gate(system_, gate_, port_);
    caf::anon_send_exit(gate_, caf::exit_reason::user_shutdown);
    caf::anon_send_exit(link_manager_, caf::exit_reason::user_shutdown);
    for (const auto& each : all_)
      caf::anon_send_exit(each, caf::exit_reason::kill);
    system_.await_all_actors_done();
    parts_.services->actors.clear(); // safe only after all actors stopped
    end_remoting(system_);
  }

  linked_node(const linked_node&) = delete;
  linked_node& operator=(const linked_node&) = delete;

  [[nodiscard]] std::string address() const {
    return "127.0.0.1:" + std::to_string(port_);
  }
  void learn(const cluster_map& map) { caf::anon_send(link_manager_, map); }

  /// Waits until the connection to `peer` is up. Returns an empty handle after
  /// `up_max`.
  link_actor link_to(node_id peer) {
    caf::scoped_actor self{system_};
    const auto end = std::chrono::steady_clock::now() + up_max;
    while (std::chrono::steady_clock::now() < end) {
      bool up = false;
      self->request(link_manager_, up_max, read_links_status{})
        .receive(
          [&](const std::vector<link_report>& rows) {
            for (const auto& row : rows)
              up = up || (row.peer == peer && row.up);
          },
          [](const caf::error&) {});
      if (up)
        return parts_.services->actors.links.find(peer);
      std::this_thread::sleep_for(std::chrono::milliseconds{20});
    }
    return {};
  }

  frame_counter items;

private:
  struct config : caf::actor_system_config {
    explicit config(const remoting_options& options) {
      load_scheduler(*this);
      set("caf.scheduler.max-threads", 1);
      set("caf.scheduler.max-throughput", 64);
      configure_remoting(*this, options).value();
    }
  };

  frame_counter others_;
  std::vector<caf::actor> all_;
  config config_;
  caf::actor_system system_;
  test::link_node parts_;
  link_manager_actor link_manager_;
  gate_actor gate_;
  std::uint16_t port_ = 0;
};

void send_over(benchmark::State& state, const remoting_options& near,
               const remoting_options& far) {
  linked_node from{0, near};
  linked_node to{1, far};
  const auto map = test::map_of({from.address(), to.address()});
  from.learn(map);
  to.learn(map);
  const auto link = from.link_to(node_id{1});
  if (!link || !to.link_to(node_id{0})) {
    state.SkipWithError("the link did not come up");
    return;
  }
  const auto count = static_cast<std::uint64_t>(state.range(0));
  const auto item = caf::make_message(raft_mail{
    shard_id{3}, replica_id{1}, replica_id{2}, std::string(item_bytes, 'x')});
  const auto dest = caf::actor_cast<caf::actor>(link);
  for (auto _ : state) {
    to.items.expect(count);
    for (std::uint64_t i = 0; i < count; ++i)
      dest->enqueue(nullptr, caf::make_message_id(), item, nullptr);
    to.items.wait();
  }
  state.SetItemsProcessed(state.iterations() * state.range(0));
}

void link_plain(benchmark::State& state) {
  send_over(state, test::on_loopback(), test::on_loopback());
}
BENCHMARK(link_plain)->Arg(1)->Arg(32)->Arg(256)->Arg(4096)->UseRealTime();

void link_tls(benchmark::State& state) {
  test::cluster_files files;
  send_over(state, test::on_loopback(files.node("n0")),
            test::on_loopback(files.node("n1")));
}
BENCHMARK(link_tls)->Arg(1)->Arg(32)->Arg(256)->Arg(4096)->UseRealTime();

/// The baseline: writes to a plain TCP socket, in batches as large as those
/// between nodes. The benchmark argument must be a multiple of the batch size.
void bare_socket(benchmark::State& state) {
  namespace asio = boost::asio;
  using tcp = asio::ip::tcp;
  asio::io_context context;
  tcp::acceptor acceptor{context, {asio::ip::address_v4::loopback(), 0}};
  tcp::socket out{context};
  out.connect(acceptor.local_endpoint());
  out.set_option(tcp::no_delay{true});
  auto in = acceptor.accept();
  const std::string batch(limits::link_batch_items_max * item_bytes, 'x');
  const auto batches
    = static_cast<std::size_t>(state.range(0)) / limits::link_batch_items_max;
  frame_counter arrived;
  std::thread reader{[&] {
    std::string bytes(batch.size(), '\0');
    boost::system::error_code end;
    while (asio::read(in, asio::buffer(bytes), end) == bytes.size())
      arrived.add();
  }};
  for (auto _ : state) {
    arrived.expect(batches);
    for (std::size_t i = 0; i < batches; ++i)
      asio::write(out, asio::buffer(batch));
    arrived.wait();
  }
  state.SetItemsProcessed(state.iterations() * state.range(0));
  out.close();
  reader.join();
}
BENCHMARK(bare_socket)->Arg(4096)->UseRealTime();

} // namespace

} // namespace caucus::bench
