// Tests the timers and flushes of an I/O thread.
#include "net/socket/io_thread.hpp"

#include <doctest/doctest.h>

#include <functional>
#include <memory>
#include <vector>

namespace caucus::net::timer_wheel_test {

namespace {

struct probe final : timer_entry {
  void on_timer(mono_ms now) override {
    woken.push_back(now);
    if (then)
      then();
  }
  void on_drain() override { ++drained; }
  void on_shutdown() override { ++shut; }

  std::vector<mono_ms> woken;
  std::function<void()> then;
  int drained = 0;
  int shut = 0;
};

constexpr mono_ms start = 1'000'500;

} // namespace

TEST_CASE("an entry is woken once, on time or up to a second later") {
  timer_wheel wheel{start};
  probe one;
  wheel.schedule(one, start + 5000);
  for (mono_ms t = start; t <= start + 20'000; t += 250)
    wheel.advance(t);
  REQUIRE(one.woken.size() == 1);
  CHECK(one.woken[0] >= start + 5000);
  CHECK(one.woken[0] <= start + 6000);
}

TEST_CASE("an entry beyond the wheel's range is woken in the correct round") {
  timer_wheel wheel{start};
  probe one;
  wheel.schedule(one, start + 400'000);
  for (mono_ms t = start; t < start + 400'000; t += 1000)
    wheel.advance(t);
  CHECK(one.woken.empty());
  wheel.advance(start + 401'000);
  CHECK(one.woken.size() == 1);
}

TEST_CASE("an entry that is already due is woken at the next step") {
  timer_wheel wheel{start};
  probe one;
  wheel.schedule(one, 0);
  wheel.advance(start + 1000);
  CHECK(one.woken.size() == 1);
}

TEST_CASE("a later schedule replaces the earlier one") {
  timer_wheel wheel{start};
  probe one;
  wheel.schedule(one, start + 2000);
  wheel.schedule(one, start + 9000);
  wheel.advance(start + 5000);
  CHECK(one.woken.empty());
  wheel.advance(start + 10'000);
  CHECK(one.woken.size() == 1);
}

TEST_CASE("after a long pause, every due entry is woken once") {
  timer_wheel wheel{start};
  std::vector<probe> many(500);
  for (std::size_t i = 0; i < many.size(); ++i)
    wheel.schedule(many[i], start + static_cast<mono_ms>(i) * 700);
  wheel.advance(start + 10'000'000);
  for (const auto& one : many)
    CHECK(one.woken.size() == 1);
}

TEST_CASE("cancelled and destroyed entries are not woken") {
  timer_wheel wheel{start};
  probe cancelled;
  auto dead = std::make_unique<probe>();
  wheel.schedule(cancelled, start + 1000);
  wheel.schedule(*dead, start + 1000);
  wheel.cancel(cancelled);
  dead.reset();
  wheel.advance(start + 5000);
  CHECK(cancelled.woken.empty());
}

TEST_CASE(
  "entries can be added, removed and destroyed while others are woken") {
  timer_wheel wheel{start};
  probe again;
  probe killer;
  auto victim = std::make_unique<probe>();
  again.then = [&] { wheel.schedule(again, wheel.now() + 1000); };
  killer.then = [&] { victim.reset(); };
  wheel.schedule(again, start + 1000);
  wheel.schedule(killer, start + 1000);
  wheel.schedule(*victim, start + 1000);
  for (mono_ms t = start; t <= start + 10'000; t += 500)
    wheel.advance(t);
  CHECK(again.woken.size() >= 9);
  CHECK(killer.woken.size() == 1);
  CHECK(victim == nullptr);
}

TEST_CASE("drain visits all entries and keeps them; shutdown removes them") {
  timer_wheel wheel{start};
  std::vector<probe> many(10);
  for (std::size_t i = 0; i < many.size(); ++i)
    wheel.schedule(many[i], start + static_cast<mono_ms>(i) * 10'000);
  wheel.drain();
  wheel.shutdown();
  wheel.advance(start + 1'000'000);
  for (const auto& one : many) {
    CHECK(one.drained == 1);
    CHECK(one.shut == 1);
    CHECK(one.woken.empty());
  }
}

TEST_CASE("a wheel may be destroyed before its entries") {
  probe one;
  {
    timer_wheel wheel{start};
    wheel.schedule(one, start + 1000);
  }
  timer_wheel other{start};
  other.schedule(one, start + 1000);
  other.advance(start + 3000);
  CHECK(one.woken.size() == 1);
}

TEST_CASE("a burst is flushed once, and each socket once") {
  struct socket final : flushable {
    void flush() override { ++flushed; }
    int flushed = 0;
  };
  io_thread io{1, start};
  auto a = std::make_shared<socket>();
  auto b = std::make_shared<socket>();
  io.flush_later(a);
  io.flush_later(b);
  CHECK(a->flushed == 0);
  CHECK(io.context().poll() == 1);
  CHECK(a->flushed == 1);
  CHECK(b->flushed == 1);
  io.flush_later(a);
  io.context().restart();
  CHECK(io.context().poll() == 1);
  CHECK(a->flushed == 2);
}

} // namespace caucus::net::timer_wheel_test
