// Replaces CAF's middleman_actor, which leaks sockets (see leave_loop) and
// waits for ever on a hung peer (see give_up_in_time). With TLS it also
// replaces caf-openssl 0.18.7, which has these problems:
// - A failed handshake closes unrelated connections (see tls_stream).
// - It rereads the key files for each accepted connection, and throws on the
//   I/O thread if that fails. An unauthenticated client could crash the process
//   by exhausting its file descriptors.
// - It keeps unlimited idle connections open for ever.
// - It accepts messages of up to 4 GiB.
#include "actors/runtime/transport/middleman.hpp"

#include "actors/runtime/blocking.hpp"
#include "actors/runtime/transport/cluster_secrets.hpp"
#include "actors/runtime/transport/pending_handshakes.hpp"
#include "model/limits.hpp"

#include <caf/all.hpp>
#include <caf/io/all.hpp>
#include <caf/io/basp_broker.hpp>
#include <caf/io/middleman_actor_impl.hpp>
#include <caf/io/network/default_multiplexer.hpp>
#include <caf/io/network/doorman_impl.hpp>
#include <caf/io/network/interfaces.hpp>
#include <caf/io/network/stream.hpp>
#include <caf/policy/tcp.hpp>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <sys/socket.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <unistd.h>
#include <utility>

#ifdef __SANITIZE_ADDRESS__
extern "C" void __lsan_ignore_object(const void*);
#endif

namespace caucus {

namespace {

namespace mux = caf::io::network;

const char* registry_name(bool over_tls) {
  return over_tls ? "caucus.tls_middleman" : "caucus.plain_middleman";
}

/// The event loop of CAF's I/O thread.
mux::default_multiplexer& loop_of(caf::actor_system& system) {
  return dynamic_cast<mux::default_multiplexer&>(system.middleman().backend());
}

/// Sets a TCP timeout for unacknowledged data. Accepted sockets inherit it from
/// the listener. Without it, a hung peer would block shutdown: CAF's event loop
/// never closes a connection with unsent data, and the actor system waits for
/// the loop.
void give_up_in_time(int socket) {
  const auto max = static_cast<unsigned>(
    std::chrono::milliseconds{limits::remoting_timeout}.count());
  // Fails for a socket that is not TCP, which does no harm.
  (void)::setsockopt(socket, IPPROTO_TCP, TCP_USER_TIMEOUT, &max, sizeof max);
}

/// Implements `remove_from_loop` for a scribe (CAF's connection object). If a
/// socket is added and removed in the same event loop iteration, CAF 0.18.7
/// skips both and reports no removal, which leaks the scribe and its socket.
void leave_loop(mux::stream& stream) {
  stream.passivate();
  if ((stream.eventbf() & mux::input_mask) == 0)
    stream.removed_from_loop(mux::operation::read);
}

/// Gives the handshake of an outgoing connection limits::remoting_timeout to
/// finish. CAF 0.18.7 leaves `last_seen` at zero until the first bytes arrive,
/// so its next heartbeat would close the connection as timed out.
void start_handshake_timeout(caf::io::scribe& connection) {
  auto* broker = dynamic_cast<caf::io::basp_broker*>(connection.parent());
  if (broker == nullptr)
    return;
  if (const auto i = broker->ctx.find(connection.hdl()); i != broker->ctx.end())
    i->second.last_seen = broker->clock().now();
}

/// Closes a connection that only the peer uses.
///
/// CAF routes all traffic to a node over the first connection that completes a
/// handshake. It leaves later ones open, but never responds on them. Two nodes
/// can choose differently: if they dial simultaneously, or if only one has
/// noticed a disconnect. Each then times out and dials again while the other
/// still holds its own useless route, which can repeat many times.
class closed_unless_routed : public caf::io::scribe {
public:
  using scribe::scribe;

  bool consume(caf::execution_unit* unit, const void* bytes,
               std::size_t size) override {
    // A handshake alone is harmless: a peer that shares our route closes its
    // redundant connection, once it has read our handshake.
    if (handshake_reads_ > 0) {
      --handshake_reads_;
    } else if (auto* broker
               = static_cast<caf::io::basp_broker*>(this->parent());
               broker && !broker->instance.tbl().lookup_direct(this->hdl())) {
      this->io_failure(unit, mux::operation::read);
      return false;
    }
    return scribe::consume(unit, bytes, size);
  }

private:
  int handshake_reads_ = 2; // its header and its payload
};

enum class tls_side : std::uint8_t { client, server };

/// SSL_write raises SIGPIPE if the peer has closed the socket. Blocks the
/// signal once per thread; CAF's own TLS does so at each call.
void block_sigpipe() {
  static thread_local const bool blocked = [] {
    sigset_t pipe_only;
    sigemptyset(&pipe_only);
    sigaddset(&pipe_only, SIGPIPE);
    return pthread_sigmask(SIG_BLOCK, &pipe_only, nullptr) == 0;
  }();
  (void)blocked;
}

/// TLS state shared by all of a node's cluster connections.
struct shared_tls {
  current_tls context;
  handshake_failure_handler on_failure;
  /// Accepted sockets whose handshake has not finished.
  pending_handshakes pending{limits::remoting_handshakes_max};
};

/// TLS on a non-blocking socket, which this class does not own. It is a policy
/// for CAF's stream, which dictates the method names.
///
/// Clears OpenSSL's error queue before each call. The queue is per thread, and
/// one thread serves all connections. CAF's own TLS omits this, so any client's
/// failed handshake closed the next connection to be read.
///
/// Use only on CAF's I/O thread. The destructor may run on any thread.
class tls_stream {
public:
  using rw_state = mux::rw_state;
  using native_socket = mux::native_socket;

  tls_stream(std::shared_ptr<shared_tls> tls, native_socket socket,
             tls_side side)
    : tls_(std::move(tls)),
      ssl_(SSL_new(tls_->context->get().get()), &SSL_free), socket_(socket) {
    // Look up the peer address now, because it may be unavailable after a
    // failure.
    if (auto peer = mux::remote_addr_of_fd(socket))
      peer_ = peer->starts_with("::ffff:") ? peer->substr(7) : *peer; // IPv4
    if (side == tls_side::server)
      tls_->pending.add(socket_);
    if (!ssl_)
      return; // the first read fails
    SSL_set_fd(ssl_.get(), socket);
    if (side == tls_side::server)
      SSL_set_accept_state(ssl_.get());
    else
      SSL_set_connect_state(ssl_.get());
  }
  ~tls_stream() {
    tls_->pending.done(socket_);
    if (ssl_)
      cluster_secrets::forget(ssl_.get());
  }
  tls_stream(const tls_stream&) = delete;
  tls_stream& operator=(const tls_stream&) = delete;

  rw_state read_some(std::size_t& result, native_socket, void* into,
                     std::size_t size) {
    return run(result, size,
               [&](int max) { return SSL_read(ssl_.get(), into, max); });
  }

  rw_state write_some(std::size_t& result, native_socket, const void* from,
                      std::size_t size) {
    return run(result, size,
               [&](int max) { return SSL_write(ssl_.get(), from, max); });
  }

  /// Whether OpenSSL has buffered bytes, which polling the socket would not
  /// report.
  bool must_read_more(native_socket, std::size_t) {
    return ssl_ && SSL_has_pending(ssl_.get()) == 1;
  }

private:
  /// Finishes the handshake, then calls `transfer`: SSL_read or SSL_write.
  template <class Transfer>
  rw_state run(std::size_t& result, std::size_t size, Transfer transfer) {
    constexpr std::size_t max = 1 << 30;
    result = 0;
    if (!ssl_)
      return rw_state::failure;
    block_sigpipe();
    ERR_clear_error();
    if (!shaken_) {
      const auto state = shake_hands();
      if (!shaken_)
        return state;
    }
    if (size == 0)
      return rw_state::indeterminate;
    const auto n = transfer(static_cast<int>(std::min(size, max)));
    if (n > 0) {
      result = static_cast<std::size_t>(n);
      return rw_state::success;
    }
    const auto why = SSL_get_error(ssl_.get(), n);
    return why == SSL_ERROR_WANT_READ || why == SSL_ERROR_WANT_WRITE
             ? rw_state::success
             : rw_state::failure;
  }

  rw_state shake_hands() {
    const auto done = SSL_do_handshake(ssl_.get());
    if (done == 1) {
      shaken_ = true;
      // Saves a system call per record. The handshake also runs in write
      // events, which would not deliver the bytes that it had read ahead.
      SSL_set_read_ahead(ssl_.get(), 1);
      tls_->pending.done(socket_);
      return rw_state::success;
    }
    switch (SSL_get_error(ssl_.get(), done)) {
      case SSL_ERROR_WANT_READ: return rw_state::want_read;
      case SSL_ERROR_WANT_WRITE: return rw_state::success;
      case SSL_ERROR_SSL: report_failure(); return rw_state::failure;
      default: return rw_state::failure;
    }
  }

  void report_failure() const {
    const auto error = ERR_peek_error();
    const auto* reason = ERR_reason_error_string(error);
    // EOF during the handshake is normal: a peer closes its new socket if it
    // already has a connection to this node (see `dial`).
    if (tls_->on_failure && reason != nullptr
        && ERR_GET_REASON(error) != SSL_R_UNEXPECTED_EOF_WHILE_READING)
      tls_->on_failure(peer_, reason);
  }

  std::shared_ptr<shared_tls> tls_;
  std::unique_ptr<SSL, decltype(&SSL_free)> ssl_;
  native_socket socket_;
  std::string peer_;
  bool shaken_ = false;
};

/// Like CAF's stream_impl, which polls the socket before each write. That takes
/// three more system calls.
template <class Policy>
class eager_stream : public mux::stream {
public:
  eager_stream(mux::default_multiplexer& loop, mux::native_socket socket,
               auto&&... arguments)
    : stream(loop, socket),
      policy_(std::forward<decltype(arguments)>(arguments)...) {}

  void handle_event(mux::operation op) override {
    handle_event_impl(op, policy_);
  }

  /// Writes a small output buffer at once, as far as the socket takes it. After
  /// an error, the next attempt fails too, and the event loop reports that.
  void try_write() {
    auto& out = wr_buf();
    std::size_t written = 0;
    if (!state_.writing && !out.empty()
        && out.size() <= SSL3_RT_MAX_PLAIN_LENGTH
        && policy_.write_some(written, fd(), out.data(), out.size())
             == mux::rw_state::success)
      out.erase(out.begin(),
                out.begin() + static_cast<std::ptrdiff_t>(written));
  }

private:
  Policy policy_;
};

/// A connection, like CAF's scribe_impl. `Policy` is tls_stream or plain TCP.
template <class Policy>
class link_scribe : public closed_unless_routed {
public:
  link_scribe(mux::default_multiplexer& loop, mux::native_socket socket,
              auto&&... arguments)
    : closed_unless_routed(mux::conn_hdl_from_socket(socket)),
      stream_(loop, socket, std::forward<decltype(arguments)>(arguments)...) {}

  void configure_read(caf::io::receive_policy::config how) override {
    if (how.second > limits::remoting_message_bytes_max)
      ::shutdown(stream_.fd(), SHUT_RDWR);
    else
      stream_.configure_read(how);
    if (!std::exchange(launched_, true)) {
      start_handshake_timeout(*this);
      stream_.start(this);
      // Makes the event loop poll for writing, which the TLS handshake needs.
      if constexpr (std::is_same_v<Policy, tls_stream>)
        stream_.force_empty_write(this);
    }
  }

  void flush() override {
    if (launched_)
      stream_.try_write();
    stream_.flush(this);
  }

  void ack_writes(bool enable) override { stream_.ack_writes(enable); }
  caf::byte_buffer& wr_buf() override { return stream_.wr_buf(); }
  caf::byte_buffer& rd_buf() override { return stream_.rd_buf(); }
  void add_to_loop() override { stream_.activate(this); }
  void remove_from_loop() override { leave_loop(stream_); }

  void graceful_shutdown() override {
    stream_.graceful_shutdown();
    detach(&stream_.backend(), false);
  }

  std::string addr() const override {
    auto result = mux::remote_addr_of_fd(stream_.fd());
    return result ? *result : std::string{};
  }

  std::uint16_t port() const override {
    auto result = mux::remote_port_of_fd(stream_.fd());
    return result ? *result : std::uint16_t{0};
  }

private:
  bool launched_ = false;
  eager_stream<Policy> stream_;
};

using plain_scribe = link_scribe<caf::policy::tcp>;
using tls_scribe = link_scribe<tls_stream>;

/// Wraps open sockets as CAF connections, with TLS if it is configured.
struct connection_maker {
  std::shared_ptr<shared_tls> tls = std::make_shared<shared_tls>();

  caf::io::scribe_ptr operator()(mux::default_multiplexer& loop, int socket,
                                 tls_side side) const {
    if (!tls->context->get())
      return caf::make_counted<plain_scribe>(loop, socket);
    return caf::make_counted<tls_scribe>(loop, socket, tls, socket, side);
  }
};

/// A listening socket, which CAF calls a doorman.
class doorman : public mux::doorman_impl {
public:
  doorman(mux::default_multiplexer& loop, int socket, connection_maker make)
    : doorman_impl(loop, socket), make_(std::move(make)) {}

  bool new_connection() override {
    auto& loop = acceptor_.backend();
    auto fresh = make_(loop, acceptor_.accepted_socket(), tls_side::server);
    if (detached())
      return false; // the new connection is closed
    const auto handle = fresh->hdl();
    parent()->add_scribe(std::move(fresh));
    return caf::io::doorman::new_connection(&loop, handle);
  }

private:
  connection_maker make_;
};

/// Opens ports and makes connections.
class middleman_impl : public caf::io::middleman_actor_impl {
public:
  middleman_impl(caf::actor_config& cfg, caf::actor broker,
                 connection_maker make)
    : middleman_actor_impl(cfg, std::move(broker)), make_(std::move(make)) {}

  const char* name() const override { return "middleman"; }

  /// Stores a connected socket for the next `connect` to `peer`; see
  /// `offer_socket`.
  void add_offer(const host_port& peer, std::weak_ptr<const fd> socket) {
    std::lock_guard lock{offers_mutex_};
    std::erase_if(offers_,
                  [](const auto& offer) { return offer.second.expired(); });
    offers_.emplace(join_address(peer), std::move(socket));
  }

protected:
  /// CAF calls this only if it has no connection to the address yet.
  caf::expected<caf::io::scribe_ptr> connect(const std::string& host,
                                             std::uint16_t port) override {
    std::lock_guard lock{offers_mutex_};
    while (const auto offer = offers_.extract(join_address({host, port}))) {
      const auto offered = offer.mapped().lock();
      if (const int socket = offered ? ::dup(offered->raw()) : -1;
          socket >= 0) {
        give_up_in_time(socket);
        return make_(loop_of(system()), socket, tls_side::client);
      }
    }
    return caf::make_error(caf::sec::cannot_connect_to_node);
  }

  caf::expected<caf::io::doorman_ptr>
  open(std::uint16_t port, const char* address, bool reuse) override {
    auto socket = mux::new_tcp_acceptor_impl(port, address, reuse);
    if (!socket)
      return std::move(socket.error());
    give_up_in_time(*socket);
    auto made = caf::make_counted<doorman>(loop_of(system()), *socket, make_);
#ifdef __SANITIZE_ADDRESS__
    // Suppress a leak report: on immediate shutdown, CAF 0.18.7 can leak the
    // listener's last reference in its broker's mailbox (see end_remoting).
    __lsan_ignore_object(made.get());
#endif
    return made;
  }

private:
  connection_maker make_;
  std::mutex offers_mutex_;
  std::multimap<std::string, std::weak_ptr<const fd>> offers_; // by HOST:PORT
};

/// A CAF module that starts and stops the networking actor (`middleman_impl`)
/// with the actor system.
class middleman_module : public caf::actor_system::module {
public:
  middleman_module(caf::actor_system& system, connection_maker make)
    : system_(system), make_(std::move(make)) {}

  void start() override {
    // Use a dedicated thread, because opening a port may block on DNS.
    actor_ = system_.spawn<with_named_thread<middleman_impl>,
                           caf::detached + caf::hidden>(
      system_.middleman().named_broker<caf::io::basp_broker>("BASP"), make_);
    system_.registry().put(registry_name(make_.tls->context->get() != nullptr),
                           actor_);
  }

  void stop() override {
    system_.registry().erase(
      registry_name(make_.tls->context->get() != nullptr));
    caf::scoped_actor self{system_, true};
    self->send_exit(actor_, caf::exit_reason::kill);
    self->wait_for(actor_);
    actor_ = nullptr;
  }

  void init(caf::actor_system_config&) override {}
  id_t id() const override { return openssl_manager; } // replaces that module
  void* subtype_ptr() override { return this; }

private:
  caf::actor_system& system_;
  connection_maker make_;
  caf::io::middleman_actor actor_;
};

} // namespace

void load_own_middleman(caf::actor_system_config& config, current_tls context,
                        handshake_failure_handler on_failure) {
  const connection_maker make{};
  make.tls->context = std::move(context);
  make.tls->on_failure = std::move(on_failure);
  config.module_factories.push_back(
    [make](caf::actor_system& system) -> caf::actor_system::module* {
      return new middleman_module(system, make); // the system owns it
    });
}

own_middleman find_middleman(caf::actor_system& system) {
  for (const bool over_tls : {true, false})
    if (auto found = system.registry().get(registry_name(over_tls)))
      return {caf::actor_cast<caf::io::middleman_actor>(found), over_tls};
  return {};
}

std::shared_ptr<const fd>
offer_socket(const caf::io::middleman_actor& middleman, const host_port& peer,
             fd socket) {
  auto offer = std::make_shared<const fd>(std::move(socket));
  dynamic_cast<middleman_impl&>(
    *caf::actor_cast<caf::abstract_actor*>(middleman))
    .add_offer(peer, offer);
  return offer;
}

caf::io::scribe_ptr plain_connection(caf::actor_system& system, int socket) {
  return caf::make_counted<plain_scribe>(loop_of(system), socket);
}

} // namespace caucus
