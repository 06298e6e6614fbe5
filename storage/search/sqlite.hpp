// A minimal SQLite wrapper for the search index.
#pragma once

#include "support/expected.hpp"

#include <cstdint>
#include <filesystem>
#include <initializer_list>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <variant>
#include <vector>

struct sqlite3;
struct sqlite3_stmt;

namespace caucus::search {

/// After the first failure every call does nothing, so callers check `status`
/// once, at the end. For one thread at a time.
class sqlite_connection {
public:
  using argument = std::variant<std::int64_t, std::string_view>;

  /// Creates the file if it is missing. Closing never waits for the disk.
  explicit sqlite_connection(const std::filesystem::path& path);
  ~sqlite_connection();
  sqlite_connection(const sqlite_connection&) = delete;
  sqlite_connection& operator=(const sqlite_connection&) = delete;

  void run_script(const std::string& sql);

  /// Returns all result values in row-major order, and caches the prepared
  /// statement. Strings are bound as blobs.
  std::vector<std::int64_t> run(const std::string& sql,
                                std::initializer_list<argument> arguments = {});

  /// Like `run`, for a query whose columns are blobs.
  std::vector<std::string>
  read_blobs(const std::string& sql, std::initializer_list<argument> arguments);

  [[nodiscard]] bool is_in_transaction() const;

  /// Returns the first error, if any call has failed.
  [[nodiscard]] const expected<void>& status() const noexcept {
    return status_;
  }
  void fail(std::string reason);

private:
  bool check(int code);
  /// Returns null after a failure.
  sqlite3_stmt* bind(const std::string& sql,
                     std::initializer_list<argument> arguments);

  sqlite3* db_ = nullptr;
  std::unordered_map<std::string, sqlite3_stmt*> statements_;
  expected<void> status_;
};

} // namespace caucus::search
