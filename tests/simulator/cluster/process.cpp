// Replaces CAF's scheduler and clock. An actor runs a random time after it
// becomes ready, so each seed interleaves the actors differently.
#include "tests/simulator/cluster/process.hpp"

#include <deque>

namespace caucus::simulator {

namespace {

constexpr micros handler_time = 5;

/// Long timers fire up to this late, as with the kernel's timer slack. The
/// heartbeats of idle Raft groups then share link batches, which is cheaper.
constexpr micros timer_slack = 50 * millisecond;

/// Null for a plain function.
caf::scheduled_actor* actor_of(caf::resumable* job) {
  return job->subtype() == caf::resumable::unspecified
           ? nullptr
           : static_cast<caf::scheduled_actor*>(job);
}

std::string label_of(const caf::strong_actor_ptr& actor) {
  const auto* local = dynamic_cast<caf::local_actor*>(actor->get());
  return local ? local->name() + ('#' + std::to_string(local->id())) : "peer";
}

} // namespace

class process::scheduler final : public caf::scheduler::abstract_coordinator,
                                 public caf::execution_unit,
                                 public caf::actor_clock {
public:
  scheduler(caf::actor_system& system, process& owner)
    : abstract_coordinator(system), execution_unit(&system), owner_(owner) {
    owner.pool_ = this;
  }

  void start() override {}
  void stop() override {}
  bool detaches_utility_actors() const override { return false; }
  caf::actor_clock& clock() noexcept override { return *this; }
  void exec_later(caf::resumable* job) override { enqueue(job); }
  void enqueue(caf::resumable* job) override {
    // A link wakes late, so that its batches have several messages.
    const bool is_link = actor_of(job)->name() == std::string_view{"link"};
    auto delay = owner_.draw_wake_time() + (is_link ? owner_.wake_time_ : 0);
    if (const auto found = owner_.starved.find(actor_of(job)->name());
        found != owner_.starved.end())
      delay += owner_.loop_.random().between(0, found->second);
    owner_.schedule(job, delay);
  }

  time_point now() const noexcept override {
    return time_point{duration_type{owner_.monotonic() * 1000}};
  }

  caf::disposable schedule_periodically(time_point due, caf::action timer,
                                        duration_type period) override {
    auto wait
      = std::chrono::ceil<std::chrono::microseconds>(due - now()).count();
    if (wait > 3 * timer_slack)
      wait += timer_slack - (owner_.monotonic() + wait) % timer_slack;
    owner_.after(wait, [=, this]() mutable {
      if (!timer.disposed() && timer.run() == caf::action::transition::success
          && period.count() > 0)
        schedule_periodically(due + period, timer, period);
    });
    return timer.as_disposable();
  }

private:
  process& owner_;
};

/// Actors that share a thread take their turns in order, as in `io_unit`.
class process::io_thread final : public io_unit {
public:
  explicit io_thread(process& owner)
    : io_unit(owner.system(), nullptr), owner_(owner) {}

private:
  void add(caf::resumable* job) override {
    queue_.push_back(job);
    if (queue_.size() == 1)
      owner_.after(owner_.draw_wake_time(), [this] { run_first(); });
  }

  void run_first() {
    auto* job = queue_.front();
    const bool has_more = owner_.step(job, this);
    if (!has_more || ++handled_ == limits::actor_messages_per_turn) {
      handled_ = 0;
      queue_.pop_front();
      if (has_more)
        queue_.push_back(job);
    }
    if (!queue_.empty())
      owner_.after(handler_time, [this] { run_first(); });
  }

  process& owner_;
  std::deque<caf::resumable*> queue_;
  std::size_t handled_ = 0; // in this turn
};

process::process(event_loop& loop, std::string name, disk& storage)
  : event_owner{std::move(name)}, loop_(loop), disk_(storage),
    origin_(loop.random().between(100, 100'000) * second),
    wake_time_(loop.random().one_of<micros>({20, 200, 1000})),
    preemption_time_(loop.random().one_of<micros>({1, 10, 40}) * millisecond) {
  config_.module_factories.push_back(
    [this](caf::actor_system& system) -> caf::actor_system::module* {
      return new scheduler{system, *this}; // the system owns it
    });
  system_ = std::make_unique<caf::actor_system>(config_);
}

io_unit* process::add_io_thread() {
  return io_threads_.emplace_back(std::make_unique<io_thread>(*this)).get();
}

micros process::draw_wake_time() {
  auto& random = loop_.random();
  return random.between(1, random.percent(1) ? preemption_time_ : wake_time_);
}

void process::schedule(caf::resumable* job, micros delay) {
  const std::string_view called = actor_of(job)->name();
  const auto run = [this, job] {
    if (step(job, pool_))
      schedule(job, handler_time);
  };
  if (called == "log_writer" || called == "horizon_keeper")
    return after(delay, [run, &stack = fibers_[called]] { stack.run(run); });
  // Most reads and unsynced writes reach only the page cache.
  if (disk_.slowness > 0 && (called == "applier" || called == "reader")
      && loop_.random().percent(10))
    delay += loop_.random().between(0, disk_.slowness);
  after(delay, run);
}

bool process::step(caf::resumable* job, caf::execution_unit* unit) {
  if (auto* actor = actor_of(job)) {
    if (!actor->getf(caf::abstract_actor::is_initialized_flag))
      started_.push_back(actor->address());
    if (loop_.traces(trace_level::actors))
      trace_message(*actor);
    if (on_message)
      on_message(actor->name());
  }
  const bool has_more = job->resume(unit, 1) == caf::resumable::resume_later;
  if (!has_more)
    caf::intrusive_ptr_release(job);
  disk_.finish_background_work();
  return has_more;
}

void process::block(micros duration) {
  if (auto* running = fiber::current()) {
    disk_.finish_background_work();
    after(duration, [running] { running->resume(); });
    running->suspend();
  }
}

std::size_t process::count_actors(std::string_view called) const {
  return std::ranges::count_if(started_, [called](const auto& address) {
    const auto alive = caf::actor_cast<caf::strong_actor_ptr>(address);
    return alive && !alive->get()->getf(caf::abstract_actor::is_cleaned_up_flag)
           && static_cast<caf::local_actor*>(alive->get())->name() == called;
  });
}

void process::trace_message(caf::scheduled_actor& actor) {
  const auto* next = actor.peek_at_next_mailbox_element();
  if (next == nullptr)
    return loop_.trace(label_of(actor.ctrl()), " starts");
  const auto& content = next->payload;
  loop_.trace(label_of(actor.ctrl()), next->mid.is_response() ? " <= " : " <- ",
              content.match_elements<caf::error>() ? to_string(content)
                                                   : to_string(content.types()),
              next->sender ? " from " + label_of(next->sender) : "");
}

} // namespace caucus::simulator
