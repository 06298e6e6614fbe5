#include "actors/runtime/ask.hpp"
#include "tests/fixtures/actors/deterministic.hpp"

#include <doctest/doctest.h>

#include <stdexcept>
#include <string>

namespace task_test {

using namespace caucus;
using namespace std::chrono_literals;

namespace {

using echo_actor = caf::typed_actor<caf::result<std::string>(std::string),
                                    caf::result<void>(caf::tick_atom)>;
using texts = std::vector<std::string>;

/// An echo actor that rejects "bad" and never answers "slow".
echo_actor::behavior_type echo_behavior(echo_actor::pointer self) {
  return {
    [self, held = std::vector<caf::typed_response_promise<std::string>>{}](
      const std::string& text) mutable -> caf::result<std::string> {
      if (text == "bad")
        return caf::make_error(caf::sec::invalid_argument);
      if (text == "slow")
        return held.emplace_back(self->make_response_promise<std::string>());
      return text;
    },
    [](caf::tick_atom) {}};
}

/// GCC 12 destroys a struct like this twice if it is a temporary in a bare
/// `co_await`.
struct question {
  std::string text;
  std::shared_ptr<int> witness;
};

static_assert(tasks::survives_wait<question>);
static_assert(!tasks::survives_wait<const question&>);
static_assert(!tasks::survives_wait<std::string_view>);

struct fixture : actor_scoped, test::deterministic {
  /// Runs `begin` in a new actor, which terminates once it has nothing to wait
  /// for.
  void start(std::function<task<>()> begin) {
    actor = keep(system().spawn([this, begin](caf::event_based_actor* inside) {
      self = inside;
      self->attach_functor([this] { has_ended = true; });
      self->set_exception_handler([this](std::exception_ptr&) {
        heard.emplace_back("exception");
        return caf::make_error(caf::sec::runtime_error);
      });
      begin().then([this, held = witness](const caf::expected<void>& result) {
        outcome = result ? caf::error{} : result.error();
      });
    }));
  }

  task<std::string> say(question asked) {
    if (asked.text == "pause")
      AWAIT(delay(self, 1s));
    else if (asked.text == "quit")
      self->quit();
    else if (asked.text == "throw")
      throw std::runtime_error("broken");
    else if (asked.text == "refuse")
      co_return caf::make_error(caf::sec::invalid_argument);
    AWAIT(caucus::ask(self, echo, caf::tick_atom_v));
    co_return AWAIT(caucus::ask(self, echo, asked.text, 5s));
  }

  task<> say_in_turn(texts all) {
    const auto held = witness;
    for (const auto& text : all) {
      const auto response = AWAIT(say({text, witness}));
      heard.push_back(response);
    }
  }

  task<> say_at_once(texts all) {
    const auto held = witness;
    std::vector<task<std::string>> parts;
    for (const auto& text : all)
      parts.push_back(say({text, witness}));
    heard = AWAIT(when_all(std::move(parts)));
  }

  task<> try_to_hear(task<std::string> work) {
    const auto held = witness;
    const auto response = AWAIT_RESULT(std::move(work));
    heard.push_back(response ? *response : "error");
  }

  ~fixture() {
    CHECK(has_ended);
    CHECK(witness.use_count() == 1); // each coroutine was destroyed once
  }

  echo_actor echo = keep(system().spawn(echo_behavior));
  caf::actor actor;
  caf::event_based_actor* self = nullptr;
  std::shared_ptr<int> witness = std::make_shared<int>();
  texts heard;
  std::optional<caf::error> outcome;
  bool has_ended = false;
};

} // namespace

TEST_CASE_FIXTURE(fixture, "a task goes on after each answer and each delay") {
  start([this] { return say_in_turn({"a", "pause", "b"}); });
  advance(999ms);
  CHECK(heard == texts{"a"});
  advance(1ms);
  CHECK(heard == texts{"a", "pause", "b"});
  CHECK((outcome && !*outcome));
}

TEST_CASE("an error ends all tasks that await it") {
  for (const auto& all :
       {texts{"bad", "b"}, {"refuse"}, {"a", "refuse", "b"}}) {
    fixture rig;
    rig.start([&] { return rig.say_in_turn(all); });
    CHECK(std::ranges::count(rig.heard, "b") == 0);
    CHECK((rig.outcome && *rig.outcome == caf::sec::invalid_argument));
  }
}

TEST_CASE_FIXTURE(fixture, "a task can handle a timeout and go on") {
  start([this] { return try_to_hear(say({"slow", witness})); });
  advance(5s);
  CHECK(heard == texts{"error"});
}

TEST_CASE_FIXTURE(fixture, "a task that asks a null handle fails") {
  echo = nullptr;
  start([this] { return say_in_turn({"a"}); });
  CHECK((outcome && *outcome == caf::sec::request_receiver_down));
}

TEST_CASE("when_all keeps the order of its tasks") {
  for (const auto& all : {texts{"pause", "a", "pause"}, {}}) {
    fixture rig;
    rig.start([&] { return rig.say_at_once(all); });
    rig.advance(1s);
    CHECK(rig.outcome.has_value());
    CHECK(rig.heard == all);
  }
}

TEST_CASE_FIXTURE(fixture, "when_all fails without waiting for other tasks") {
  start([this] { return say_at_once({"slow", "pause", "bad"}); });
  CHECK((outcome && *outcome == caf::sec::invalid_argument));
  advance(5s);
}

TEST_CASE("an actor that ends in mid-wait destroys its tasks at once") {
  for (const auto reason :
       {caf::exit_reason::kill, caf::exit_reason::user_shutdown}) {
    fixture rig;
    rig.start([&] { return rig.say_at_once({"a", "slow", "pause"}); });
    caf::anon_send_exit(rig.actor, reason);
    rig.run();
    CHECK(rig.witness.use_count() == 1);
    rig.kill(rig.echo); // causes a late response
    rig.advance(5s);
    CHECK_FALSE(rig.outcome.has_value());
  }
}

TEST_CASE_FIXTURE(fixture,
                  "a task that quits its actor ends at its next wait") {
  start([this] { return say_in_turn({"a", "quit", "b"}); });
  CHECK(heard == texts{"a"});
  CHECK_FALSE(outcome.has_value());
}

TEST_CASE_FIXTURE(fixture, "an exception in a task reaches its actor") {
  start([this] { return say_in_turn({"a", "throw", "b"}); });
  CHECK(heard == texts{"a", "exception"});
}

TEST_CASE_FIXTURE(fixture, "a task is destroyed with the source it waits for") {
  const task_source<std::string> source;
  start([&] { return try_to_hear(source.get_task()); });
  CHECK(witness.use_count() > 1);
}

} // namespace task_test
