// `caucus probe`: measures fdatasync latency and the cost of a socket send.
// These are the baselines for the results of `caucus load`.
#include "apps/caucus/commands.hpp"
#include "apps/caucus/load/histogram.hpp"
#include "apps/caucus/timer_queue.hpp"
#include "apps/caucusd/file_limit.hpp"
#include "support/file.hpp"

#include <boost/asio/buffer.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <nlohmann/json.hpp>
#include <sys/socket.h>

#include <algorithm>
#include <chrono>
#include <cstring>
#include <ctime>
#include <functional>
#include <iostream>
#include <memory>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>

#ifdef CAUCUS_WITH_URING
#  include <liburing.h>
#endif

namespace caucus::cli {

namespace {

namespace asio = boost::asio;
using asio::ip::tcp;
using nlohmann::json;
using std::chrono::steady_clock;
using tcp_sockets = std::vector<tcp::socket>;

/// The system call with which `caucus probe sockets` sends data.
enum class send_method : std::uint8_t {
  send, // one system call for each socket
  uring // io_uring: one system call per 1024 sockets
};

struct probe_options {
  std::string dir = ".";
  std::size_t bytes = 256; // in each write
  double seconds = 2;
  std::size_t connections = 100; // sockets
  // Send rounds per second in the `sockets` probe; 0 means unthrottled.
  double rate = 0;
  send_method by = send_method::send;
};

/// Opens an unlinked temporary file, which disappears even after a crash.
fd nameless_file(const std::string& dir) {
  auto path = dir + "/probe-XXXXXX";
  fd file{static_cast<int>(checked(::mkstemp(path.data()), path.c_str()))};
  checked(::unlink(path.c_str()), "unlink");
  return file;
}

/// Sends the same bytes to each socket. The sockets block, so it waits for a
/// slow reader. Throws std::runtime_error if a send fails.
using send_round = std::function<void()>;

#ifdef CAUCUS_WITH_URING

constexpr unsigned ring_entries = 1024;

class ring {
public:
  ring(tcp_sockets& writers, const std::string& bytes)
    : writers_(writers), bytes_(bytes) {
    const auto failed = io_uring_queue_init(ring_entries, &ring_, 0);
    if (failed < 0)
      throw std::runtime_error{std::string{"cannot initialise io_uring: "}
                               + std::strerror(-failed)};
  }
  ~ring() { io_uring_queue_exit(&ring_); }
  ring(const ring&) = delete;
  ring& operator=(const ring&) = delete;

  void round() {
    for (std::size_t i = 0; i < writers_.size(); i += ring_entries)
      submit(i, std::min<std::size_t>(writers_.size(), i + ring_entries));
  }

private:
  void submit(std::size_t from, std::size_t to) {
    for (auto i = from; i < to; ++i)
      io_uring_prep_send(io_uring_get_sqe(&ring_), writers_[i].native_handle(),
                         bytes_.data(), bytes_.size(), MSG_NOSIGNAL);
    const auto count = static_cast<unsigned>(to - from);
    if (io_uring_submit_and_wait(&ring_, count) < 0)
      throw std::runtime_error{"io_uring submission failed"};
    for (unsigned i = 0; i < count; ++i) {
      io_uring_cqe* done = nullptr;
      if (io_uring_wait_cqe(&ring_, &done) != 0 || done->res < 0)
        throw std::runtime_error{"io_uring send failed"};
      io_uring_cqe_seen(&ring_, done);
    }
  }

  tcp_sockets& writers_;
  const std::string& bytes_;
  io_uring ring_{};
};

#endif

/// Throws std::runtime_error if this machine does not support the method `by`.
/// The arguments must outlive the result.
send_round make_round(tcp_sockets& writers, const std::string& bytes,
                      send_method by) {
  if (by == send_method::send)
    return [&] {
      for (auto& each : writers)
        checked(::send(each.native_handle(), bytes.data(), bytes.size(),
                       MSG_NOSIGNAL),
                "send");
    };
#ifdef CAUCUS_WITH_URING
  return [all = std::make_shared<ring>(writers, bytes)] { all->round(); };
#else
  throw std::runtime_error{
    "this binary was built without liburing; use --by send"};
#endif
}

/// Opens both ends of `count` TCP connections in this process.
void connect_pairs(asio::io_context& io, std::size_t count,
                   tcp_sockets& writers, tcp_sockets& readers) {
  tcp::acceptor listener{io, {asio::ip::address_v4::loopback(), 0}};
  for (std::size_t i = 0; i < count; ++i) {
    readers.emplace_back(io).connect(listener.local_endpoint());
    writers.push_back(listener.accept());
    writers.back().set_option(tcp::no_delay{true});
  }
}

/// Reads continuously, and discards the data.
void discard_input(tcp::socket& reader, std::string& bytes) {
  reader.async_read_some(asio::buffer(bytes),
                         [&](boost::system::error_code failed, std::size_t) {
                           if (!failed)
                             discard_input(reader, bytes);
                         });
}

double thread_cpu_seconds() {
  timespec spent{};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &spent);
  return static_cast<double>(spent.tv_sec)
         + static_cast<double>(spent.tv_nsec) / 1e9;
}

/// Writes to all sockets `rate` times per second, or continuously if `rate` is
/// 0.
json send_rounds(tcp_sockets& writers, const probe_options& options) {
  const std::string bytes(options.bytes, 'x');
  const auto round = make_round(writers, bytes, options.by);
  const auto begin = steady_clock::now();
  const auto cpu = thread_cpu_seconds();
  double rounds = 0;
  while (steady_clock::now() < begin + span_of(options.seconds)) {
    round();
    ++rounds;
    if (options.rate > 0)
      std::this_thread::sleep_until(begin + span_of(rounds / options.rate));
  }
  const auto sends = rounds * static_cast<double>(writers.size());
  const std::chrono::duration<double> passed = steady_clock::now() - begin;
  return {{"probe", "sockets"},
          {"connections", options.connections},
          {"bytes", options.bytes},
          {"rate", options.rate},
          {"by", options.by == send_method::send ? "send" : "uring"},
          {"sends_per_s", sends / passed.count()},
          {"cpu_us_per_send", (thread_cpu_seconds() - cpu) * 1e6 / sends}};
}

/// Repeatedly appends `bytes` to a file in `dir` and calls fdatasync. The
/// result is a lower bound on the latency of a durable message.
json probe_disk(const probe_options& options) {
  const auto file = nameless_file(options.dir);
  const std::string bytes(options.bytes, 'x');
  histogram syncs;
  const auto end = steady_clock::now() + span_of(options.seconds);
  for (auto now = steady_clock::now(); now < end;) {
    checked(::write(file.raw(), bytes.data(), bytes.size()), "write");
    checked(::fdatasync(file.raw()), "fdatasync");
    const auto after = steady_clock::now();
    syncs.record_span(after - now);
    now = after;
  }
  json result = syncs.latencies();
  result.update({{"probe", "disk"}, {"bytes", options.bytes}});
  return result;
}

/// One thread sends to `connections` loopback TCP sockets, and another reads
/// them. The result is a lower bound on the cost of fan-out.
json probe_sockets(const probe_options& options) {
  // Ignore errors: if the file limit stays too low, connecting will fail.
  (void)node::raise_file_limit();
  asio::io_context io{1};
  tcp_sockets writers, readers;
  connect_pairs(io, options.connections, writers, readers);
  std::string dropped(64 * 1024, '\0');
  for (auto& each : readers)
    discard_input(each, dropped);
  const std::jthread reader{[&io](const std::stop_token& stop) {
    while (!stop.stop_requested())
      io.run_for(std::chrono::milliseconds{10});
  }};
  return send_rounds(writers, options);
}

} // namespace

runner add_probe(CLI::App& app) {
  const auto options = std::make_shared<probe_options>();
  auto& into = *options;
  auto& probe = *app.add_subcommand(
    "probe", "Measure this machine's disk and socket limits, without a node");
  probe.require_subcommand(1);
  auto& disk = *probe.add_subcommand(
    "disk", "Measure the latency of an append followed by fdatasync");
  disk.add_option("--dir", into.dir, "Directory for the temporary file")
    ->capture_default_str();
  auto& sockets = *probe.add_subcommand(
    "sockets", "Measure the cost of sending the same bytes to many sockets");
  sockets.add_option("--connections", into.connections, "Number of sockets")
    ->capture_default_str()
    ->check(CLI::Range(1, 20000));
  sockets
    .add_option(
      "--rate", into.rate,
      "Rounds per second; each round sends to all sockets (0: unlimited)")
    ->check(CLI::Range(0.0, 1e9));
  add_choice(sockets, "--by", into.by,
             {{"send", send_method::send}, {"uring", send_method::uring}},
             "send: one system call per socket; uring: one per 1024 sockets, "
             "if the kernel allows io_uring");
  for (auto* each : {&disk, &sockets}) {
    each->add_option("--bytes", into.bytes, "Bytes per write")
      ->capture_default_str()
      ->check(CLI::Range(1, 1 << 20));
    each->add_option("--seconds", into.seconds, "Duration of the measurement")
      ->capture_default_str()
      ->check(CLI::Range(0.1, 60.0));
  }
  return [options, &disk] {
    const auto chosen = disk.parsed() ? probe_disk : probe_sockets;
    std::cout << chosen(*options).dump(2) << '\n';
    return 0;
  };
}

} // namespace caucus::cli
