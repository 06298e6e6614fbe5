// Manages the partial uploads stored on this node.
#pragma once

#include "actors/files/file_workers.hpp"
#include "actors/runtime/actor_clock.hpp"
#include "actors/services/services.hpp"

#include <filesystem>
#include <map>
#include <set>

namespace caucus {

/// Owned by the actor `self`. Partial uploads do not survive a restart: an
/// upload without local data reports offset 0, so its client resends the whole
/// file.
class local_parts {
public:
  using on_response = net::file_service::on_response;

  local_parts(transfers_actor::pointer self, services_ptr services,
              std::filesystem::path directory);

  /// Implements `net::file_service::call_part` for uploads on this node.
  void run(const part_call& call, const on_response& done);

  /// Deletes the local data of uploads that have ended. Call this on each tick.
  void check_parts();
  /// Returns the longest time since any partial upload was last confirmed to be
  /// in use, or 0 if there are no partial uploads.
  [[nodiscard]] mono_ms unchecked_ms() const;

private:
  struct part;
  using part_ptr = std::shared_ptr<part>;

  [[nodiscard]] bool make_room(const user_id& user);
  [[nodiscard]] part_ptr create(const part_call& call);
  void append(const part_ptr& upload, const part_call& call,
              const on_response& done);
  void finish(const part_ptr& upload, const on_response& done);
  void check_large_image(const part_ptr& upload);
  void store(const part_ptr& upload);
  void put(const part_ptr& upload);
  void commit(const part_ptr& upload, const command& step,
              std::function<void()> then);
  void end_finish(const part_ptr& upload, net::file_response response);
  void end_work(const part_ptr& upload);
  void remove(part_ptr upload);
  void remove_if_ended(const part_ptr& upload);
  void arm_check();
  void set_checked_at(part& upload, std::optional<mono_ms> time);
  [[nodiscard]] net::file_response report(const std::string& problem);

  transfers_actor::pointer self_;
  services_ptr services_;
  std::filesystem::path directory_;
  std::map<file_id, part_ptr> parts_;
  std::uint64_t parts_created_ = 0;
  std::multiset<mono_ms> checks_; // `checked_at` of each partial upload
  file_workers writers_;
  file_workers putters_;
  fair_pool finish_turns_;
  tick_timer timer_;
};

} // namespace caucus
