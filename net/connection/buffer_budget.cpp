// Tracks buffer memory per user and per IP prefix.
#include "net/connection/buffer_budget.hpp"

namespace caucus::net {

buffer_account_ptr buffer_budget::account_of(const std::string& name) {
  const std::lock_guard lock{mutex_};
  auto& known = accounts_[name];
  auto account = known.lock();
  if (!account) {
    account = std::make_shared<buffer_account>(shared_from_this(), name);
    known = account;
  }
  return account;
}

buffer_account::~buffer_account() {
  const std::lock_guard lock{budget_->mutex_};
  auto& accounts = budget_->accounts_;
  // Another thread may have created a new `buffer_account` with this name
  // already.
  if (const auto i = accounts.find(name_);
      i != accounts.end() && i->second.expired())
    accounts.erase(i);
}

bool buffer_account::has_room(fair_share share) const noexcept {
  share.size = budget_->size();
  return share.allows(usage_.total, budget_->used());
}

bool buffer_account::should_be_evicted() const noexcept {
  return budget_->needs_eviction()
         && usage_.sockets * budget_->accounts_with_socket_bytes_
              >= budget_->usage_.sockets;
}

void buffer_account::replace(buffer_kind kind, std::size_t before,
                             std::size_t after) {
  const auto change = after - before; // a decrease wraps around
  usage_.total += change;
  budget_->usage_.total += change;
  if (kind != buffer_kind::socket)
    return;
  budget_->usage_.sockets += change;
  const auto previous = usage_.sockets.fetch_add(change);
  if (previous == 0)
    ++budget_->accounts_with_socket_bytes_;
  else if (previous + change == 0)
    --budget_->accounts_with_socket_bytes_;
}

} // namespace caucus::net
