// The thread that looks for other nodes by DNS and multicast.
#include "net/discovery/discovery.hpp"

#include "model/limits.hpp"
#include "net/discovery/discovery_text.hpp"
#include "net/discovery/interfaces.hpp"
#include "net/discovery/own_host.hpp"
#include "support/synchronized.hpp"
#include "support/thread_name.hpp"

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/multicast.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ip/udp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>

#include <algorithm>
#include <array>
#include <condition_variable>
#include <mutex>
#include <thread>
#include <utility>

namespace caucus::net {

namespace asio = boost::asio;
using asio::ip::tcp;
using asio::ip::udp;
using boost::system::error_code;

/// After `start`, only the discovery thread may access the members, except for
/// `found` and `own_address`.
struct discovery::impl {
  explicit impl(discovery_options options) : options(std::move(options)) {}

  // -- this node's address ----------------------------------------------------

  /// Runs periodically, because interfaces can come up or change at any time.
  void watch_interfaces() {
    auto hosts = local_hosts();
    if (options.listen.host == "0.0.0.0")
      std::erase_if(hosts, [](const std::string& local) {
        return local.find(':') != std::string::npos;
      });
    host.set_local(std::move(hosts));
    publish_own_address();
    learn_from_seeds();
    if (error_code has_joined; options.multicast)
      for (const auto& local : multicast_interfaces())
        socket.set_option(
          asio::ip::multicast::join_group{group_at.address().to_v4(), local},
          has_joined);
    interface_timer.expires_after(limits::discovery_interface_interval);
    interface_timer.async_wait([this](error_code error) {
      if (!error)
        watch_interfaces();
    });
  }

  [[nodiscard]] bool is_guessing() const {
    return options.own_address.empty() && host.is_guess();
  }

  /// Resolves the seed nodes' host names synchronously, so that this node
  /// determines its own address before it advertises that address to a seed.
  void learn_from_seeds() {
    error_code ignored;
    for (const auto& seed : options.seeds)
      if (const auto where = split_address(seed); where && is_guessing())
        learn_from_records(resolver.resolve(where->host, "", ignored));
  }

  /// Prefers a DNS record that points to this machine, because other nodes will
  /// connect to that address.
  void learn_from_records(const tcp::resolver::results_type& records) {
    for (const auto& record : records)
      host.learn(record.endpoint().address().to_string());
    for (const auto& record : records)
      learn_from_peer(record.endpoint().address().to_string());
  }

  void learn_from_peer(const std::string& peer) {
    // Our own datagrams loop back on every interface, so they do not show which
    // interface leads to other nodes.
    if (is_guessing() && !host.is_local(peer))
      host.learn(source_host_for(peer));
    publish_own_address();
  }

  void publish_own_address() {
    if (options.own_address.empty())
      own_address.set(join_address({host.get(), options.listen.port}));
  }

  // -- multicast --------------------------------------------------------------

  [[nodiscard]] std::vector<asio::ip::address_v4> multicast_interfaces() const {
    const std::vector<std::string> given{options.interface};
    std::vector<asio::ip::address_v4> interfaces;
    for (const auto& text : options.interface.empty() ? host.local() : given) {
      error_code is_ipv6;
      if (const auto local = asio::ip::make_address_v4(text, is_ipv6); !is_ipv6)
        interfaces.push_back(local);
    }
    return interfaces;
  }

  expected<void> open_multicast() {
    namespace mc = asio::ip::multicast;
    const auto& [group_text, port] = *options.multicast;
    try {
      const auto group = asio::ip::make_address_v4(group_text);
      group_at = {group, port};
      socket.open(udp::v4());
      // Reuse the address, because several nodes on one machine may listen to
      // the same multicast group.
      socket.set_option(udp::socket::reuse_address{true});
      socket.bind(group_at);
      socket.set_option(mc::enable_loopback{true});
      socket.set_option(mc::hops{1});
      socket.non_blocking(true);
      return {};
    } catch (const boost::system::system_error& error) {
      return unexpected{"multicast " + group_text + ':' + std::to_string(port)
                        + ": " + error.code().message()};
    }
  }

  void receive() {
    socket.async_receive_from(asio::buffer(datagram), sender,
                              [this](error_code error, std::size_t size) {
                                if (error == asio::error::operation_aborted)
                                  return;
                                if (!error)
                                  heard({datagram.data(), size});
                                receive();
                              });
  }

  void heard(std::string_view bytes) {
    const auto note = parse_note(bytes);
    if (!note || note->cluster_name != options.cluster_name)
      return;
    learn_from_peer(sender.address().to_string());
    if (note->type == discovery_note::kind::ask)
      return respond();
    keep({note->address, note->cluster});
  }

  void respond() {
    const auto now = std::chrono::steady_clock::now();
    if (now < next_response)
      return;
    next_response = now + limits::discovery_response_interval;
    send({discovery_note::kind::here, options.cluster_name, member,
          own_address.get()});
  }

  /// Ignores errors: UDP is lossy anyway, and discovery queries are repeated.
  void send(const discovery_note& note) {
    for (const auto& local : multicast_interfaces()) {
      error_code error;
      socket.set_option(asio::ip::multicast::outbound_interface{local}, error);
      if (!error)
        socket.send_to(asio::buffer(encode_note(note)), group_at, 0, error);
    }
  }

  // -- DNS --------------------------------------------------------------------

  void resolve() {
    if (std::exchange(resolving, true))
      return; // a lookup is already in flight
    const auto& [name, port] = *options.dns;
    resolver.async_resolve(name, std::to_string(port),
                           [this](error_code error, const auto& results) {
                             resolving = false;
                             learn_from_records(results);
                             if (!error)
                               for (const auto& one : results)
                                 keep({text_of(one.endpoint()), {}});
                           });
  }

  static std::string text_of(const tcp::endpoint& endpoint) {
    return join_address({endpoint.address().to_string(), endpoint.port()});
  }

  // -- shared by multicast and DNS --------------------------------------------

  void keep(sighting sighting) {
    std::lock_guard guard{mutex};
    if (sighting.address != own_address.get()
        && found.size() < limits::discovery_addresses_max
        && std::find(found.begin(), found.end(), sighting) == found.end()) {
      found.push_back(std::move(sighting));
      found_more.notify_one();
    }
  }

  void look() {
    for (const auto& seed : options.seeds)
      keep({seed, {}});
    if (options.multicast)
      send({discovery_note::kind::ask, options.cluster_name, {}, {}});
    if (options.dns)
      resolve();
  }

  discovery_options options;
  own_host host{options.kept_host};
  synchronized<std::string> own_address{options.own_address};
  asio::io_context context{1};
  asio::executor_work_guard<asio::io_context::executor_type> guard{
    context.get_executor()};
  udp::socket socket{context};
  udp::endpoint group_at;
  udp::endpoint sender;
  // The extra byte detects oversized datagrams.
  std::array<char, limits::discovery_datagram_bytes_max + 1> datagram{};
  asio::steady_timer interface_timer{context};
  tcp::resolver resolver{context};
  std::chrono::steady_clock::time_point next_response{};
  cluster_id member{};
  bool resolving = false;
  std::mutex mutex;
  std::condition_variable found_more;
  std::vector<sighting> found; // guarded by mutex
  std::thread thread;
};

discovery::discovery(discovery_options options)
  : impl_(std::make_unique<impl>(std::move(options))) {}

discovery::~discovery() {
  impl_->context.stop();
  if (impl_->thread.joinable())
    impl_->thread.join();
}

expected<void> discovery::start() {
  if (impl_->options.multicast) {
    if (auto opened = impl_->open_multicast(); !opened)
      return opened;
    impl_->receive();
  }
  impl_->watch_interfaces();
  impl_->look();
  impl_->thread = std::thread{[impl = impl_.get()] {
    name_this_thread("discovery");
    impl->context.run();
  }};
  return {};
}

std::string discovery::own_address() const {
  return impl_->own_address.get();
}

std::vector<sighting> discovery::found(std::chrono::milliseconds wait) {
  std::unique_lock guard{impl_->mutex};
  impl_->found_more.wait_for(guard, wait,
                             [this] { return !impl_->found.empty(); });
  return std::exchange(impl_->found, {});
}

void discovery::announce(cluster_id cluster) {
  asio::post(impl_->context, [impl = impl_.get(), cluster] {
    impl->member = cluster;
    if (impl->options.multicast)
      impl->respond();
  });
}

void discovery::stop_announcing() {
  impl_->context.stop();
}

void discovery::rediscover() {
  asio::post(impl_->context, [impl = impl_.get()] { impl->look(); });
}

} // namespace caucus::net
