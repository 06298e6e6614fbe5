// Tests the memory quotas for socket buffers, and which connections are closed
// when they are exceeded.
#include "net/socket/connection_monitor.hpp"

#include <doctest/doctest.h>

#include <list>
#include <random>

namespace caucus::net::connection_monitor_test {

namespace {

constexpr std::size_t unit = limits::buffer_unit_bytes;

struct fake_connection final : monitored_connection {
  fake_connection(connection_monitor& monitor, const std::string& user,
                  std::size_t size)
    : monitored_connection(monitor), bytes(size) {
    open_account(user);
    update_charge();
  }

  using monitored_connection::charge;

  std::size_t buffered_bytes() const override { return bytes; }
  int descriptor() override { return -1; }
  void drop_connection() override {
    is_dropped = true;
    stop_monitoring();
  }

  std::size_t bytes;
  bool is_dropped = false;
};

struct fixture {
  std::shared_ptr<buffer_budget> budget
    = std::make_shared<buffer_budget>(1000 * unit);
  connection_monitor monitor{budget, [] {}};
  connection_monitor other_thread{budget, [] {}};
};

} // namespace

TEST_CASE_FIXTURE(fixture, "all connections of a user share one buffer quota") {
  fake_connection first{monitor, "eve", 100 * unit};
  CHECK(first.charge().has_room());
  fake_connection second{other_thread, "eve", 100 * unit};
  CHECK_FALSE(first.charge().has_room());
  CHECK(budget->account_of("ann")->has_room(limits::buffer_share));
  CHECK(monitor.sweep() == 0);
  second.charge_to(budget->account_of("bob"));
  CHECK(first.charge().has_room());
  CHECK(budget->used() == 200 * unit);
}

TEST_CASE_FIXTURE(fixture, "reservations for responses evict nobody") {
  fake_connection slow{monitor, "ann", 10 * unit};
  buffer_charge pages{buffer_kind::command};
  pages.move_to(budget->account_of("bob"));
  pages.set(budget->size());
  CHECK(monitor.sweep() == 0);
}

TEST_CASE_FIXTURE(fixture,
                  "eviction restores the budget, and spares a light user") {
  std::minstd_rand random{1};
  for (unsigned users = 1; users <= 50; ++users) {
    CHECK(budget->used() == 0);
    fake_connection bystander{other_thread, "ann", unit};
    std::list<fake_connection> heavy;
    while (budget->used() < 2 * budget->size())
      heavy.emplace_back(monitor, std::to_string(random() % users),
                         (2 + random() % 20) * unit);
    CHECK(other_thread.sweep() == 0);
    while (monitor.sweep() != 0) {
    }
    CHECK_FALSE(budget->needs_eviction());
    CHECK(budget->used() > 850 * unit);
    CHECK_FALSE(bystander.is_dropped);
  }
}

} // namespace caucus::net::connection_monitor_test
