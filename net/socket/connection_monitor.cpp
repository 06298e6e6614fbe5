// Measures the buffers of connections, and chooses which ones to evict.
#include "net/socket/connection_monitor.hpp"

#include <algorithm>
#include <tuple>
#include <utility>
#include <vector>

namespace caucus::net {

void monitored_connection::update_charge() {
  if (is_stopped_)
    return;
  charge_.set(buffered_bytes() + tls_bytes_ + kernel_.input + kernel_.output);
  if (charge_.bytes() != 0 || sweeps_until_poll_)
    monitor_.add(*this);
}

void monitored_connection::measure_buffers() {
  if (is_stopped_)
    return;
  kernel_ = tcp_buffer_bytes(descriptor());
  unmeasured_bytes_ = 0;
  update_charge();
}

void monitored_connection::count_tls_memory(std::ptrdiff_t bytes) {
  constexpr std::ptrdiff_t fixed = limits::tls_fixed_bytes;
  const auto excess = static_cast<std::size_t>(std::max(bytes, fixed) - fixed);
  if (std::exchange(tls_bytes_, excess) != excess)
    update_charge();
}

buffer_account_ptr monitored_connection::open_account(const std::string& name) {
  charge_to(monitor_.budget_->account_of(name));
  return charge_.account();
}

void monitored_connection::count_written(std::size_t bytes) {
  unmeasured_bytes_ += bytes;
  if (unmeasured_bytes_ >= limits::unmeasured_output_bytes_max)
    measure_buffers();
  else
    update_charge();
}

void monitored_connection::poll_for_close(bool is_enabled) {
  sweeps_until_poll_.reset();
  if (!is_enabled || is_stopped_)
    return;
  sweeps_until_poll_ = limits::sweeps_before_close_poll;
  monitor_.add(*this);
}

void monitored_connection::stop_monitoring() {
  is_stopped_ = true;
  charge_.set(0);
  unlink();
}

void monitored_connection::check_connection() {
  if (sweeps_until_poll_) {
    if (*sweeps_until_poll_ > 0)
      --*sweeps_until_poll_;
    else if (tcp_peer_has_closed(descriptor()))
      return drop_connection();
  }
  measure_buffers();
  on_buffers_measured();
}

void connection_monitor::add(monitored_connection& connection) {
  if (connection.is_linked())
    return;
  connections_.push_back(connection);
  if (!std::exchange(is_sweep_requested_, true))
    request_sweep_();
}

std::size_t connection_monitor::sweep() {
  is_sweep_requested_ = false;
  list due;
  due.swap(connections_);
  while (!due.empty()) {
    auto& connection = due.front();
    due.pop_front();
    connection.check_connection(); // re-registers the connection if needed
  }
  return budget_->needs_eviction() ? evict() : 0;
}

/// Evicts connections, starting with the largest connection of the user or IP
/// prefix that buffers the most.
std::size_t connection_monitor::evict() {
  std::vector<std::tuple<std::size_t, std::size_t, monitored_connection*>> all;
  for (auto& connection : connections_)
    if (const auto& charge = connection.charge_;
        charge.account() && charge.bytes() != 0)
      all.emplace_back(charge.account()->socket_bytes(), charge.bytes(),
                       &connection);
  std::sort(all.rbegin(), all.rend());
  std::size_t evicted = 0;
  for (const auto& [account_bytes, own_bytes, connection] : all) {
    if (connection->charge_.account()->should_be_evicted()) {
      connection->drop_connection();
      ++evicted;
    }
  }
  return evicted;
}

} // namespace caucus::net
