// A fixture that runs a REST API request without a node.
#pragma once

#include "model/limits.hpp"
#include "net/http/http_call.hpp"

#include <doctest/doctest.h>
#include <nlohmann/json.hpp>

#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace caucus::net::test {

using nlohmann::json;

inline http_request request(http_method method, std::string_view target,
                            std::string_view body = {}) {
  http_request result;
  result.method = method;
  result.target = target;
  result.body = body;
  result.authorization = "Bearer t.o";
  return result;
}

/// Returns the protocol command that an HTTP request maps to. The request must
/// be valid.
inline json text_of(const http_request& request) {
  const auto asked = read_http_command(request);
  REQUIRE(asked.command);
  CHECK(asked.command->token == "t.o");
  return json::parse(asked.command->text);
}

inline unsigned rejection(const http_request& request) {
  const auto asked = read_http_command(request);
  REQUIRE(asked.rejection);
  return asked.rejection->status;
}

/// A fake connection actor that records the commands that it receives.
struct fake_owner final : connection_events {
  void on_open(std::shared_ptr<frame_sink> frame_sink) override {
    out = std::move(frame_sink);
  }
  void on_message(std::string_view text) override { said.emplace_back(text); }
  void on_closed(close_code) override {
    out = nullptr;
    ++closed;
  }

  std::shared_ptr<frame_sink> out;
  std::vector<std::string> said;
  int closed = 0;
};

/// A REST API request in progress, and the responses that it has produced.
struct calling {
  explicit calling(std::chrono::milliseconds wait = {})
    : calling(http_command{"t.o", R"({"op":"sync","rid":2})", wait}) {}

  explicit calling(http_command command) {
    call = std::make_shared<http_call>(
      std::move(command),
      [this](http_response response) {
        responses.push_back(std::move(response));
      },
      [this](std::function<void()> work) { later.push_back(std::move(work)); });
    call->start(owner);
  }

  /// Breaks the reference cycle between an unfinished request and its
  /// `fake_owner`.
  ~calling() { owner->out = nullptr; }

  void hears(std::string text, traffic kind = traffic::control) {
    call->push(
      {std::make_shared<const std::string>(std::move(text)), kind, {}, {}});
  }
  void greet() { hears(R"({"re":1,"ok":{"user":"ann"}})"); }

  /// Runs the deferred work, such as the end of the session.
  void settle() {
    for (auto& work : std::exchange(later, {}))
      work();
  }

  std::shared_ptr<fake_owner> owner = std::make_shared<fake_owner>();
  std::shared_ptr<http_call> call;
  std::vector<http_response> responses;
  std::vector<std::function<void()>> later;
};

} // namespace caucus::net::test
