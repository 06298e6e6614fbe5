// Counts connection buffers against the node's memory budget, evicts
// connections when the budget is exhausted, and detects disconnects while reads
// are paused.
#pragma once

#include "net/admission/client_address.hpp"
#include "net/connection/buffer_budget.hpp"
#include "net/socket/tcp_progress.hpp"

#include <boost/intrusive/list.hpp>

#include <functional>
#include <optional>

namespace caucus::net {

class connection_monitor;

using monitor_hook = boost::intrusive::list_base_hook<
  boost::intrusive::tag<connection_monitor>,
  boost::intrusive::link_mode<boost::intrusive::auto_unlink>>;

/// Base class of TLS handshakes, and of HTTP and WebSocket connections. The
/// monitor checks a connection only while it buffers data or has paused
/// reading, so idle connections cost no CPU. Use it only on its I/O thread.
class monitored_connection : public monitor_hook {
public:
  explicit monitored_connection(connection_monitor& monitor)
    : monitor_(monitor) {}
  virtual ~monitored_connection() = default;

  /// Call this when `buffered_bytes` has changed.
  void update_charge();

  /// Also measures the kernel's buffers, which count towards a container's
  /// memory limit. Costs a system call.
  void measure_buffers();

  /// Sets the bytes that OpenSSL holds for the connection.
  void count_tls_memory(std::ptrdiff_t bytes);

  void charge_to(buffer_account_ptr account) {
    charge_.move_to(std::move(account));
  }

protected:
  /// The bytes that this process holds for the connection.
  [[nodiscard]] virtual std::size_t buffered_bytes() const = 0;
  /// The socket's file descriptor, or -1.
  [[nodiscard]] virtual int descriptor() = 0;
  /// Closes the connection, discards its output, and calls `stop_monitoring`.
  /// Must not destroy any other connection.
  virtual void drop_connection() = 0;
  /// Called after each periodic measurement of buffer usage, so that a
  /// throttled connection can resume.
  virtual void on_buffers_measured() {}

  /// Attributes this connection's buffers to the user or IP prefix `name`, and
  /// returns its buffer usage record.
  buffer_account_ptr open_account(const std::string& name);

  /// Counts this connection's buffers against the client's IP prefix. The name
  /// `ip:...` cannot collide with a user id, because user ids contain no colon.
  void charge_buffers_to(address_key address) {
    open_account("ip:" + std::to_string(ip_prefix_of(address)));
  }

  /// Call this when the kernel has accepted `bytes` of output.
  void count_written(std::size_t bytes);

  /// Enables polling for a disconnect. Use it while no read or write is pending
  /// that would detect one.
  void poll_for_close(bool is_enabled);

  /// Permanently removes this connection from the monitor and the buffer
  /// budget.
  void stop_monitoring();

  [[nodiscard]] const buffer_charge& charge() const noexcept { return charge_; }
  [[nodiscard]] std::size_t kernel_output_bytes() const noexcept {
    return kernel_.output;
  }

private:
  friend class connection_monitor;

  void check_connection();

  connection_monitor& monitor_;
  buffer_charge charge_{buffer_kind::socket};
  tcp_buffers kernel_;               // at the last measurement
  std::size_t unmeasured_bytes_ = 0; // written since the last measurement
  std::size_t tls_bytes_ = 0;        // beyond limits::tls_fixed_bytes
  std::optional<std::uint8_t> sweeps_until_poll_;
  bool is_stopped_ = false;
};

/// Monitors the connections of one I/O thread.
class connection_monitor {
public:
  /// `request_sweep` must cause a later call of `sweep`.
  connection_monitor(std::shared_ptr<buffer_budget> budget,
                     std::function<void()> request_sweep)
    : budget_(std::move(budget)), request_sweep_(std::move(request_sweep)) {}

  [[nodiscard]] const buffer_budget& budget() const noexcept {
    return *budget_;
  }

  /// Checks the monitored connections, and evicts some if buffer memory is
  /// exhausted. Returns the number of evicted connections.
  std::size_t sweep();

private:
  friend class monitored_connection;

  using list
    = boost::intrusive::list<monitored_connection,
                             boost::intrusive::base_hook<monitor_hook>,
                             boost::intrusive::constant_time_size<false>>;

  void add(monitored_connection& connection);
  std::size_t evict();

  std::shared_ptr<buffer_budget> budget_;
  std::function<void()> request_sweep_;
  list connections_;
  bool is_sweep_requested_ = false;
};

} // namespace caucus::net
