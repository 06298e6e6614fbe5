// Schedules password hashing and verification across the hasher threads.
#pragma once

#include "actors/accounts/accounts.hpp"
#include "actors/accounts/wrong_passwords.hpp"
#include "actors/runtime/fair_queue.hpp"
#include "actors/runtime/task.hpp"

namespace caucus {

/// Each hasher handles one password at a time. Client IP prefixes are served
/// round-robin. Every other turn is reserved for authenticated users, so that
/// a flood of login attempts cannot starve them.
///
/// Requests fail with errc::unavailable if the queue is full, they have waited
/// too long, or the client has disconnected.
class password_queue : actor_scoped {
public:
  struct requester {
    net::caller from;
    std::string user;
    bool has_token = false;
  };

  struct verdict {
    bool is_right = false;
    /// If non-zero, the attempt was throttled after too many wrong passwords,
    /// and the password was not verified.
    mono_ms wait_ms = 0;
  };

  password_queue(caf::scheduled_actor* self, services_ptr services,
                 std::vector<hasher_actor> hashers)
    : self_(self), services_(std::move(services)), idle_(std::move(hashers)) {}

  task<std::string> hash(requester who, std::string password);
  task<verdict> check(requester who, std::string hash, std::string password);

private:
  struct turn {
    hasher_actor hasher; // null if the attempt is throttled
    mono_ms wait_ms = 0;
  };

  struct job {
    requester who;
    mono_ms until = 0;
    bool is_guess = false;
    task_source<turn> start;
  };

  using queue = fair_queue<std::uint64_t, job>;

  task<turn> wait_for_turn(const requester& who, bool is_guess);
  void end_turn(const turn& ended);
  void take_turns();
  void start_or_fail(const job& next);
  void count_wrong_password(const std::string& user, net::address_key address);

  caf::scheduled_actor* self_;
  services_ptr services_;
  std::vector<hasher_actor> idle_;
  wrong_passwords wrong_;
  queue unauthenticated_{limits::passwords_waiting_max}; // by IP prefix
  queue users_{limits::passwords_waiting_max};           // by user
  bool unauthenticated_next_ = true;
};

} // namespace caucus
