// Answers HTTP requests without a node.
#pragma once

#include "net/http/http_service.hpp"
#include "net/http/operations/operation.hpp"

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace caucus::net::test {

/// Records every well-formed API request, without checking its token.
class fake_service : public http_service {
public:
  void run(std::shared_ptr<const http_ops::call> call,
           on_response done) override {
    if (call->mistake)
      return done(*call->mistake);
    calls.push_back(call);
    const auto response = error == errc::none
                            ? http_ops::make_success(call->status, body)
                            : http_error(error, text);
    if (hold)
      held.push_back([response, done] { done(response); });
    else
      done(response);
  }

  [[nodiscard]] bool ready() const noexcept override { return is_ready; }

  /// Returns the operation of the last API request. Throws if it is not an
  /// `Op`.
  template <class Op>
  const Op& last() const {
    return get<Op>(calls.at(calls.size() - 1)->op);
  }

  std::string_view last_name() const { return calls.back()->declared.name; }

  errc error = errc::none;
  std::string text; // the error message
  std::string body = R"({"token":"t.ok"})";
  bool is_ready = true;
  bool hold = false; // whether to queue responses in `held`
  std::vector<std::shared_ptr<const http_ops::call>> calls;
  std::vector<std::function<void()>> held;
};

inline static_files fake_files() {
  return [](std::string_view path) -> std::optional<static_file> {
    if (path == "/app-1.js")
      return static_file{"text/javascript", "W/\"2\"", "long", "zip", true};
    if (path != "/")
      return std::nullopt;
    return static_file{"text/html; charset=utf-8", "\"1\"", "<p>page"};
  };
}

} // namespace caucus::net::test
