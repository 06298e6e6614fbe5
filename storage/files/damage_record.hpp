// The uploads that this node has found damaged or missing.
#pragma once

#include "model/time.hpp"

#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

namespace caucus::files {

/// Holds up to limits::damaged_uploads_max object names. Thread safe.
class damage_record {
public:
  using listener = std::function<void(const std::vector<std::string>& names)>;

  /// Calls `on_change` now, and whenever the set of names changes. It must not
  /// call this object.
  void listen(listener on_change);

  /// Downloads fail without verifying the file again until `recheck_at`.
  void add(const std::string& name, mono_ms recheck_at = 0);
  void forget(const std::string& name);

  /// Returns nullopt unless the object is recorded.
  [[nodiscard]] std::optional<mono_ms>
  find_recheck_time(const std::string& name) const;
  [[nodiscard]] std::vector<std::string> names() const;

private:
  [[nodiscard]] std::vector<std::string> copy_names() const;

  mutable std::mutex mutex_;
  std::map<std::string, mono_ms> recheck_times_;
  listener on_change_;
};

} // namespace caucus::files
