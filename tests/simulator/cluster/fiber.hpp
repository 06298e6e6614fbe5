// A second stack, on which a message handler can block in simulated time.
#pragma once

#include <functional>
#include <memory>
#include <ucontext.h>
#include <utility>

namespace caucus::simulator {

class fiber {
public:
  fiber() {
    ::getcontext(&own_);
    own_.uc_stack = {stack_.get(), 0, stack_bytes};
    ::makecontext(&own_, serve, 0);
  }
  fiber(const fiber&) = delete;
  fiber& operator=(const fiber&) = delete;

  /// Null on the main stack.
  [[nodiscard]] static fiber* current() { return current_; }

  /// Returns when `work` has finished or has called `suspend`.
  void run(std::function<void()> work) {
    work_ = std::move(work);
    resume();
  }

  void suspend() { ::swapcontext(&own_, &caller_); }

  void resume() {
    current_ = this;
    ::swapcontext(&caller_, &own_);
    current_ = nullptr;
  }

private:
  static void serve() {
    for (;; current_->suspend())
      current_->work_();
  }

  static constexpr std::size_t stack_bytes = 1 << 20;
  static inline fiber* current_ = nullptr;
  std::unique_ptr<char[]> stack_{new char[stack_bytes]};
  ucontext_t own_{};
  ucontext_t caller_{};
  std::function<void()> work_;
};

} // namespace caucus::simulator
