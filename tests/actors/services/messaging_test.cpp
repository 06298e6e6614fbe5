#include "actors/services/messaging.hpp"
#include "tests/fixtures/actors/deterministic.hpp"

#include <doctest/doctest.h>

#include <string>

namespace messaging_test {

using namespace caucus;
using namespace caucus::test;

namespace {

using talker = caf::typed_actor<caf::result<std::string>(std::string)>;

/// An actor that returns the memory address of the string that it received, and
/// the string.
class echo_state {
public:
  static inline const char* name = "echo";
  explicit echo_state(talker::pointer) {}
  talker::behavior_type make_behavior() {
    return {[this](const std::string& text) {
      seen = &text;
      return text;
    }};
  }
  const std::string* seen = nullptr;
};
using echo_impl = talker::stateful_impl<echo_state>;

/// Forwards a message, or sends `other` instead.
class between_state {
public:
  static inline const char* name = "between";
  between_state(talker::pointer self, talker dest, std::string other)
    : self_(self), dest_(std::move(dest)), other_(std::move(other)) {}
  talker::behavior_type make_behavior() {
    return {[this](const std::string& text) -> caf::result<std::string> {
      seen = &text;
      return forward(self_, dest_, other_.empty() ? text : other_);
    }};
  }
  const std::string* seen = nullptr;

private:
  talker::pointer self_;
  talker dest_;
  std::string other_;
};
using between_impl = talker::stateful_impl<between_state>;

} // namespace

TEST_CASE_FIXTURE(deterministic, "the handler's argument is not copied") {
  const talker last = spawn<echo_impl>();
  const talker first = spawn<between_impl>(last, std::string{});
  CHECK(ask<std::string>(first, std::string{"a"}) == std::string{"a"});
  CHECK(state<echo_impl>(last).seen == state<between_impl>(first).seen);
}

TEST_CASE_FIXTURE(
  deterministic,
  "forward sends the handler's argument, even if it differs from the message") {
  const talker last = spawn<echo_impl>();
  const talker first = spawn<between_impl>(last, std::string{"b"});
  CHECK(ask<std::string>(first, std::string{"a"}) == std::string{"b"});
}

} // namespace messaging_test
