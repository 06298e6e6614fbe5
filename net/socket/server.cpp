// The listener, and the I/O threads that it spreads connections over.
#include "net/socket/server.hpp"

#include "net/socket/http_context.hpp"
#include "net/socket/io_thread.hpp"
#include "net/socket/tcp_progress.hpp"
#include "net/socket/tls_acceptor.hpp"
#include "support/thread_name.hpp"

#include <boost/asio/basic_socket_acceptor.hpp>
#include <boost/asio/executor_work_guard.hpp>

#include <future>
#include <optional>
#include <random>
#include <thread>
#include <unistd.h>
#include <utility>

namespace caucus::net {

namespace {

using work_guard = asio::executor_work_guard<asio::io_context::executor_type>;
using tcp = asio::ip::tcp;

/// Runs `fn` on the thread of `io` and blocks until it has returned.
template <class Function>
void run_on(io_thread& io, Function fn) {
  std::promise<void> done;
  asio::post(io.context(), [&] {
    fn();
    done.set_value();
  });
  done.get_future().wait();
}

std::string text_of(const server_options& options,
                    boost::system::error_code error) {
  auto address = options.host + ":" + std::to_string(options.port);
  if (error == asio::error::address_in_use)
    return "port in use: " + address
           + "; stop the process that is using it, or choose another port "
             "(--listen)";
  return "cannot listen on " + address + ": " + error.message();
}

} // namespace

/// A running `io_thread`, and the objects that its HTTP sessions share.
struct serving_thread {
  explicit serving_thread(std::shared_ptr<buffer_budget> budget)
    : io(std::random_device{}(), io_thread::monotonic_ms(), std::move(budget)) {
  }

  /// Must be called on this object's I/O thread.
  void serve(tcp_socket socket, connection_slot slot) {
    if (tls)
      return tls->take(std::move(socket), std::move(slot));
    serve_http(client_socket{std::move(socket)}, *context, std::move(slot));
  }

  io_thread io;
  std::shared_ptr<connection_acceptor> acceptor;
  std::optional<http_context> context;
  std::optional<tls_acceptor> tls; // empty: plain TCP, no TLS
  std::optional<work_guard> work;
  std::thread thread;
};

using serving_threads = std::vector<std::unique_ptr<serving_thread>>;

/// Accepts connections and distributes them round-robin over the I/O threads.
/// SO_REUSEPORT would distribute by hash, which is uneven with few clients.
/// Runs on the first I/O thread, except that `open` and the first `accept` are
/// called before that thread starts.
class listener {
public:
  using error_code = boost::system::error_code;

  /// `max` limits open connections, and further clients evict one or get HTTP
  /// 503. Clients that exceed the per-IP limits in `guard` get 429. TLS clients
  /// see a failed handshake in both cases.
  listener(const serving_threads& threads, connection_gauge& gauge,
           address_guard& guard, std::size_t max)
    : threads_(threads), io_(threads.front()->io), gauge_(gauge), guard_(guard),
      max_(max), acceptor_(io_.context()), pause_(io_.context()) {}

  /// Binds and listens. The kernel queues connections until `accept`.
  [[nodiscard]] error_code open(const tcp::endpoint& where) {
    error_code error;
    acceptor_.open(where.protocol(), error);
    if (!error)
      acceptor_.set_option(asio::socket_base::reuse_address{true}, error);
    if (!error)
      acceptor_.bind(where, error);
    if (!error)
      acceptor_.listen(asio::socket_base::max_listen_connections, error);
    return error;
  }

  /// An alternative to `open` that shares the listening socket of `owner`.
  [[nodiscard]] error_code share(listener& owner) {
    error_code error;
    const auto where = owner.acceptor_.local_endpoint(error);
    if (!error)
      acceptor_.assign(where.protocol(), ::dup(owner.acceptor_.native_handle()),
                       error);
    return error;
  }

  [[nodiscard]] std::uint16_t port() const {
    error_code ignored;
    return acceptor_.local_endpoint(ignored).port();
  }

  /// Accepts connections until `stop`.
  void accept() {
    auto* next = threads_[next_++ % threads_.size()].get();
    acceptor_.async_accept(next->io.context().get_executor(),
                           [this, next](error_code error, tcp_socket socket) {
                             on_accept(error, *next, std::move(socket));
                           });
  }

  void stop() {
    stopped_ = true;
    error_code ignored;
    acceptor_.close(ignored);
    pause_.cancel();
  }

private:
  void on_accept(error_code error, serving_thread& thread, tcp_socket socket) {
    if (!error)
      hand_over(thread, std::move(socket));
    if (stopped_)
      return;
    if (error && error != asio::error::connection_aborted) {
      io_.counters().rejected.add();
      return pause();
    }
    accept();
  }

  void hand_over(serving_thread& thread, tcp_socket socket) {
    auto& counters = io_.counters();
    counters.accepted.add();
    // Drop connections that the kernel queued while this process was stalled,
    // because their requests are stale.
    if (io_.has_hung_since(io_thread::monotonic_ms()
                           - tcp_silence_ms(socket.native_handle())))
      return;
    error_code ignored;
    auto admitted = guard_.enter(peer_address(socket),
                                 std::chrono::milliseconds{io_.now()});
    if (admitted.wait_ms != 0) {
      counters.limited.add();
      return reject(std::move(socket), "429 Too Many Requests",
                    seconds_of(admitted.wait_ms));
    }
    if (!gauge_.enter_or_evict(max_, admitted.held.ip_prefix())) {
      counters.rejected.add();
      return reject(std::move(socket), "503 Service Unavailable", 5);
    }
    connection_slot slot{gauge_};
    slot.count(std::move(admitted.held));
    // Disable Nagle's algorithm, because the node already batches frames.
    socket.set_option(tcp::no_delay{true}, ignored);
    if (&thread.io == &io_)
      return thread.serve(std::move(socket), std::move(slot));
    asio::post(thread.io.context(), [&thread, socket = std::move(socket),
                                     slot = std::move(slot)]() mutable {
      thread.serve(std::move(socket), std::move(slot));
    });
  }

  /// Does not block: the send buffer of a new socket is empty.
  static void reject(tcp_socket socket, std::string_view why, unsigned wait_s) {
    std::string response{"HTTP/1.1 "};
    response.append(why).append("\r\nRetry-After: ");
    response.append(std::to_string(wait_s));
    response.append("\r\nContent-Length: 0\r\nConnection: close\r\n\r\n");
    error_code ignored;
    socket.non_blocking(true, ignored);
    socket.write_some(asio::buffer(response.data(), response.size()), ignored);
    socket.shutdown(asio::socket_base::shutdown_send, ignored);
  }

  /// Backs off after an accept error, such as exhausted file descriptors or
  /// memory, to avoid a busy loop.
  void pause() {
    pause_.expires_after(limits::accept_backoff);
    pause_.async_wait([this](error_code) {
      if (!stopped_)
        accept();
    });
  }

  const serving_threads& threads_;
  io_thread& io_; // the first I/O thread
  connection_gauge& gauge_;
  address_guard& guard_;
  std::size_t max_;
  asio::basic_socket_acceptor<tcp, asio::io_context::executor_type> acceptor_;
  io_timer pause_;
  std::size_t next_ = 0;
  bool stopped_ = false;
};

struct server::impl {
  impl(server_options asked, http_service& service, static_files files)
    : options(std::move(asked)),
      router(service, std::move(files), options.origins),
      guard(options.addresses, options.limits, options.connections_max) {
    for (std::size_t i = 0; i < std::max<std::size_t>(options.io_threads, 1);
         ++i)
      threads.push_back(std::make_unique<serving_thread>(budget));
  }

  io_thread& io(std::size_t index) { return threads.at(index)->io; }

  bool uses_tls() const { return !options.tls.certificate.empty(); }

  void prepare(serving_thread& serving,
               std::shared_ptr<connection_acceptor> acceptor) {
    serving.acceptor = std::move(acceptor);
    serving.context.emplace(http_context{router, serving.io, *serving.acceptor,
                                         guard,
                                         options.has_https_url || uses_tls()});
    if (uses_tls())
      serving.tls.emplace(
        serving.io, keys,
        [&serving](client_socket stream, connection_slot slot) {
          serve_http(std::move(stream), *serving.context, std::move(slot));
        });
  }

  expected<void> listen(server* owner) {
    if (uses_tls())
      if (auto loaded = keys.load(options.tls); !loaded)
        return loaded;
    auto host = options.host;
    if (host.size() > 2 && host.starts_with('[') && host.ends_with(']'))
      host = host.substr(1, host.size() - 2);
    boost::system::error_code error;
    const auto found = tcp::resolver{io(0).context()}.resolve(
      host, std::to_string(options.port), tcp::resolver::passive, error);
    if (error)
      return unexpected{"cannot resolve " + options.host + ": "
                        + error.message()};
    client_port.emplace(threads, gauge, guard, options.connections_max);
    error = owner != nullptr ? client_port->share(*owner->impl_->client_port)
                             : client_port->open(found.begin()->endpoint());
    if (error)
      return unexpected{text_of(options, error)};
    return {};
  }

  void launch(std::size_t index) {
    auto& serving = *threads[index];
    serving.work.emplace(serving.io.context().get_executor());
    // Refresh the timer wheel's cached time, because startup may have taken a
    // while.
    serving.io.wheel().advance(io_thread::monotonic_ms());
    if (is_temporary)
      serving.io.drain(); // turns keep-alive off
    serving.io.start_ticker();
    serving.thread = std::thread([&io = serving.io, index] {
      name_this_thread("io-" + std::to_string(index));
      io.context().run();
    });
  }

  server_options options;
  http_router router;
  address_guard guard;
  connection_gauge gauge;
  std::shared_ptr<buffer_budget> budget
    = std::make_shared<buffer_budget>(options.buffered_bytes_max);
  tls_keys keys;
  serving_threads threads;
  std::optional<listener> client_port; // destroyed before the contexts it uses
  bool running = false;
  bool accepting = false;
  bool is_temporary = false; // see `server::bind`
};

server::server(server_options options, http_service& service,
               static_files files)
  : impl_(
    std::make_unique<impl>(std::move(options), service, std::move(files))) {}

server::~server() {
  stop(std::chrono::milliseconds{0});
}

expected<std::uint16_t> server::bind(server* owner) {
  auto& in = *impl_;
  in.is_temporary = owner != nullptr;
  if (const auto listening = in.listen(owner); !listening) {
    in.client_port.reset();
    return unexpected{listening.error()};
  }
  return in.client_port->port();
}

expected<void> server::reload_tls() {
  return impl_->keys.load(impl_->options.tls);
}

void server::set_rules(const client_limits& limits, allowed_origins origins) {
  impl_->guard.set_limits(limits);
  impl_->router.set_origins(std::move(origins));
}

void server::start(
  std::vector<std::shared_ptr<connection_acceptor>> acceptors) {
  auto& in = *impl_;
  for (std::size_t i = 0; i < acceptors.size(); ++i)
    in.prepare(*in.threads[i], std::move(acceptors[i]));
  in.client_port->accept();
  for (std::size_t i = 0; i < in.threads.size(); ++i)
    in.launch(i);
  in.running = in.accepting = true;
}

std::size_t server::io_threads() const noexcept {
  return impl_->threads.size();
}

void server::stop_accepting() {
  auto& in = *impl_;
  if (!std::exchange(in.accepting, false))
    return;
  run_on(in.io(0), [&in] { in.client_port->stop(); });
  for (auto& serving : in.threads)
    run_on(serving->io, [&serving] {
      if (!serving->io.draining())
        serving->io.drain();
    });
}

void server::stop(std::chrono::milliseconds grace) {
  auto& in = *impl_;
  if (!in.running)
    return;
  stop_accepting();
  in.gauge.wait_none(grace);
  in.running = false;
  for (auto& serving : in.threads) {
    run_on(serving->io, [&serving] { serving->io.shutdown(); });
    serving->work.reset();
  }
  for (auto& serving : in.threads)
    serving->thread.join();
  for (auto& serving : in.threads)
    serving->acceptor.reset();
}

server_counts server::counts() const {
  server_counts result;
  for (const auto& serving : impl_->threads)
    result += serving->io.counters();
  result.open = impl_->gauge.open();
  result.buffered_bytes = impl_->budget->used();
  result.buffered_bytes_max = impl_->budget->size();
  return result;
}

boost::asio::io_context& server::context(std::size_t io_index) {
  return impl_->io(io_index).context();
}

} // namespace caucus::net
