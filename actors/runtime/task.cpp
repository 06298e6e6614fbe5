// Resumes and destroys the coroutines that wait for a task.
#include "actors/runtime/task.hpp"

#include <utility>

namespace caucus::tasks {

namespace {

/// Gives a finished task's result to the coroutine that waits for it.
void wake_waiter(state& done, state& waiter_state) {
  const auto waiter = std::exchange(done.waiter, {});
  if (!done.passes_error || !done.error)
    return waiter.resume();
  waiter_state.fail(std::move(done.error));
  waiter.destroy();
}

/// Runs the callback or coroutine that waits for a finished task, and repeats
/// this for each task that finishes as a result.
void run_consumers(state_ptr current) {
  while (current && current->progress == state::phase::done) {
    if (const auto callback = std::exchange(current->callback, {}))
      return callback(*current);
    auto next = std::move(current->waiter_state);
    if (next)
      wake_waiter(*current, *next);
    current = std::move(next);
  }
}

} // namespace

void state::succeed(std::any result) {
  progress = phase::done;
  value = std::move(result);
}

void state::fail(caf::error why) {
  progress = phase::done;
  error = std::move(why);
}

void state::abandon() {
  progress = phase::abandoned;
  callback = nullptr;
  if (waiter)
    std::exchange(waiter, {}).destroy();
}

producer::producer() : shared(std::make_shared<state>()) {}

producer::~producer() {
  if (shared->progress == state::phase::running)
    shared->abandon();
}

void producer::finish(std::any value, caf::error why) const {
  if (shared->progress != state::phase::running)
    return;
  if (why)
    shared->fail(std::move(why));
  else
    shared->succeed(std::move(value));
  run_consumers(shared);
}

/// Stores the exception. The code that waits for the task rethrows it, so it
/// reaches the actor like one from any other handler.
void promise_base::unhandled_exception() {
  shared->progress = state::phase::done;
  shared->exception = std::current_exception();
}

void suspend(state& awaited, std::coroutine_handle<> waiter,
             const state_ptr& waiter_state, bool passes_error) {
  if (awaited.progress == state::phase::running) {
    awaited.waiter = waiter;
    awaited.waiter_state = waiter_state;
    awaited.passes_error = passes_error;
    return;
  }
  if (awaited.error) // otherwise, the awaited task was abandoned
    waiter_state->fail(std::move(awaited.error));
  waiter.destroy();
}

void set_callback(state& awaited, std::function<void(state&)> callback) {
  if (awaited.progress == state::phase::done)
    callback(awaited);
  else if (awaited.progress == state::phase::running)
    awaited.callback = std::move(callback);
}

state_ptr join(const std::vector<state_ptr>& parts) {
  const task_source<> all;
  const auto missing = std::make_shared<std::size_t>(parts.size());
  for (const auto& part : parts)
    set_callback(*part, [all, missing](state& done) {
      if (const auto result = done.take_result<void>(); !result)
        all.fail(result.error());
      else if (--*missing == 0)
        all.succeed();
    });
  if (parts.empty())
    all.succeed();
  return all.get_task().release();
}

} // namespace caucus::tasks

namespace caucus {

task<> when_all(std::vector<task<>> parts) {
  std::vector<tasks::state_ptr> states;
  for (auto& part : parts)
    states.push_back(std::move(part).release());
  return task<>{tasks::join(states)};
}

} // namespace caucus
