// Tests when a client connection sends its calls, the internal requests that
// execute the client's commands.
#include "actors/connection/call_scheduler.hpp"

#include <doctest/doctest.h>

#include <list>
#include <random>

namespace call_scheduler_test {

using namespace caucus;

namespace {

using scheduler = call_scheduler<char>;

constexpr call_needs a_send{.window = true};
constexpr call_needs a_receipt{.admission = true};
constexpr call_needs a_check{
  .admission = true, .keeps_lease = true, .is_token_check = true};
constexpr call_needs a_page{.admission = true,
                            .keeps_lease = true,
                            .window = true,
                            .response_bytes = limits::page_bytes_max};

/// Names each request by a letter. The memory budget fits only one full-size
/// paginated response at a time.
struct fixture {
  fixture() {
    memory.move_to(
      std::make_shared<net::buffer_budget>(4 * limits::page_bytes_max)
        ->account_of("ann"));
  }

  void add(std::string_view names, call_needs needs = a_send,
           const std::string& key = "g:1") {
    for (const char name : names)
      ids[name] = calls.add(key, needs, name, now);
  }

  std::string sent() {
    std::string names;
    for (const auto id : calls.take_sendable(now))
      names += calls.at(id);
    return names;
  }

  void finish(char name, errc result = errc::none) {
    CHECK(calls.finish(ids.at(name), result) == name);
  }

  bool retry(char name, errc why = errc::unavailable) {
    return calls.retry(ids.at(name), why, now, rng);
  }

  std::string sent_after(mono_ms delay) {
    calls.wake(now += delay, [&](char name, errc why) {
      CHECK(rejected.emplace(name, why).second);
    });
    return sent();
  }

  std::string sent_at_deadline() {
    return sent_after(calls.next_deadline(now).value() - now);
  }

  void fill_admission_queue() {
    while (admission.try_enter(++last_user, now)) {
    }
  }

  admission_queue admission;
  admission_queue::user_key last_user = 0;
  std::size_t thread_calls = 0;
  net::buffer_charge memory{net::buffer_kind::command};
  overload_signal overload;
  std::atomic<std::uint64_t> delayed{0};
  int grants = 0;
  scheduler calls{{admission, thread_calls, memory, overload, delayed,
                   [this](mono_ms delay) { grants += delay == 0; }}};
  std::map<char, scheduler::ticket> ids;
  std::map<char, errc> rejected;
  std::minstd_rand rng{1};
  mono_ms now = 1000;
};

/// Randomly mixes requests, responses, errors and load from other connections.
struct random_client : fixture {
  static constexpr char count = 120;
  static constexpr call_needs kinds[]{a_send, a_receipt, a_check, a_page};

  void add_next() {
    const auto name = static_cast<char>(ids.size());
    key_of[name] = rng() % 12;
    add({&name, 1}, kinds[key_of[name] % 4], std::to_string(key_of[name]));
    unsent.push_back(name);
  }

  void respond() {
    const char name = in_flight[rng() % in_flight.size()];
    std::erase(in_flight, name);
    const auto choice = rng() % 8;
    if (choice == 0)
      return calls.hold(ids[name]);
    if (choice == 1)
      return calls.resend(ids[name]);
    if (choice < 4 && retry(name))
      return;
    finish(name, choice < 4 ? errc::unavailable : errc::none);
    ++finished;
  }

  void check_sent(char name) {
    REQUIRE(in_flight.find(name) == std::string::npos);
    in_flight += name;
    if (unsent.remove(name) > 0 && key_of[name] % 4 == 0) // a send's first try
      for (const char other : unsent)
        REQUIRE((other > name || key_of[other] != key_of[name]));
  }

  void step() {
    const auto choice = rng() % 20;
    if (choice < 8 && ids.size() < count) {
      add_next();
    } else if (choice == 8) {
      fill_admission_queue();
    } else if (choice == 9) {
      thread_calls -= others;
      others = rng() % 3 == 0 ? 0 : limits::thread_calls_max - rng() % 4;
      thread_calls += others;
    } else if (!in_flight.empty()) {
      respond();
    }
    const auto before = thread_calls;
    for (const char name : sent_after(static_cast<mono_ms>(rng() % 100)))
      check_sent(name);
    REQUIRE(calls.in_flight() == in_flight.size());
    REQUIRE(memory.bytes() <= limits::page_bytes_max);
    REQUIRE(thread_calls <= std::max({before, limits::thread_calls_max,
                                      others + limits::connection_calls_min}));
  }

  std::map<char, std::size_t> key_of;
  std::list<char> unsent;
  std::string in_flight;
  std::size_t finished = 0;
  // The number of requests that other connections have in flight.
  std::size_t others = 0;
};

} // namespace

TEST_CASE_FIXTURE(fixture, "later calls with the same key wait for a retry") {
  add("a");
  CHECK(sent() == "a");
  CHECK(!calls.next_deadline(now));
  CHECK(retry('a'));
  add("bc");
  add("x", a_send, "g:2");
  CHECK(sent_after(0) == "x");
  CHECK(sent_at_deadline() == "a");
  CHECK(!calls.next_deadline(now));
  add("d");
  CHECK(sent().empty());
  finish('a');
  CHECK(sent() == "bcd");
  add("e");
  CHECK(sent() == "e");
}

TEST_CASE_FIXTURE(fixture, "calls that failed together are retried in order") {
  add("abcd");
  CHECK(sent() == "abcd");
  for (const char name : {'b', 'd', 'c', 'a'})
    CHECK(retry(name));
  CHECK(sent_at_deadline() == "a");
  CHECK(retry('a'));
  CHECK(sent_at_deadline() == "a");
  CHECK(!retry('a', errc::not_member));
  // If the next is rejected too, the messages behind it would fail again.
  finish('a', errc::not_member);
  CHECK(sent() == "b");
  finish('b');
  CHECK(sent() == "cd");
}

TEST_CASE_FIXTURE(fixture, "when a call runs out of retries, the next probes") {
  add("a");
  sent();
  retry('a');
  add("bc");
  CHECK(sent_after(20'000) == "a");
  CHECK(!retry('a'));
  finish('a', errc::unavailable);
  CHECK(sent() == "b");
  finish('b');
  CHECK(sent() == "c");
}

TEST_CASE_FIXTURE(fixture,
                  "a full window allows one call per key, oldest first") {
  thread_calls = limits::thread_calls_max;
  add("ab", a_send, "z");
  for (const auto* name : {"c", "d", "e", "f"})
    add(name, a_send, name);
  CHECK(sent() == "acde");
  CHECK(calls.window_demand() == 6);
  CHECK(delayed.load() == 2);
  CHECK(!calls.is_backlogged("z", now + in_ms(limits::call_wait_max)));
  CHECK(calls.is_backlogged("z", now + in_ms(limits::call_wait_max) + 1));
  finish('a');
  CHECK(sent() == "b");
  calls.close(now);
  CHECK(thread_calls == limits::thread_calls_max);
}

TEST_CASE_FIXTURE(fixture, "a send bypasses admission with the token check") {
  fill_admission_queue();
  add("p", a_page, "g:2");
  add("t", a_check, "");
  CHECK(sent().empty());
  add("s");
  CHECK(sent() == "st");
  CHECK(sent_after(in_ms(limits::admission_lease)) == "p");
  CHECK(grants == 1);
}

TEST_CASE_FIXTURE(fixture, "a page waits for memory for a limited time") {
  add("abc", a_page);
  CHECK(sent() == "a");
  finish('a');
  CHECK(sent() == "b");
  sent_after(in_ms(limits::page_memory_wait_max) - 1);
  CHECK(rejected.empty());
  CHECK(sent_at_deadline().empty());
  CHECK(rejected.at('c') == errc::rate_limited);
}

TEST_CASE_FIXTURE(fixture, "a held call fails at a fixed time") {
  add("ab");
  sent_after(30);
  calls.hold(ids['a']);
  CHECK(!calls.has_earlier(ids['b']));
  sent_at_deadline();
  CHECK(now == 1000 + in_ms(limits::not_found_time));
  CHECK(rejected.at('a') == errc::conv_not_found);
}

TEST_CASE("random calls keep their limits, finish once and leak nothing") {
  for (unsigned seed = 1; seed <= 20; ++seed) {
    CAPTURE(seed);
    random_client client;
    client.rng.seed(seed);
    for (int step = 0;
         client.finished + client.rejected.size() < random_client::count;
         ++step) {
      REQUIRE(step < 10'000);
      client.step();
    }
    CHECK(client.calls.is_idle());
    CHECK(!client.calls.next_deadline(client.now));
    CHECK(client.calls.window_demand() == 0);
    CHECK(client.thread_calls == client.others);
    CHECK(client.memory.bytes() == 0);
  }
}

TEST_CASE_FIXTURE(fixture, "messages let only a few calls bypass admission") {
  constexpr call_needs a_read{.admission = true, .keeps_lease = true};
  fill_admission_queue();
  add("ab", a_read);
  CHECK(sent() == "");
  calls.expedite("g:1", now);
  CHECK(sent() == "ab");
  add("c", a_read);
  calls.expedite("g:1", now + in_ms(limits::expedite_interval));
  CHECK(sent() == "");
  calls.expedite("g:1", now + 2 * in_ms(limits::expedite_interval));
  CHECK(sent() == "c");
}

} // namespace call_scheduler_test
