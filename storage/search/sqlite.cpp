// A minimal SQLite wrapper for the search index.
#include "storage/search/sqlite.hpp"

#include <sqlite3.h>

namespace caucus::search {

sqlite_connection::sqlite_connection(const std::filesystem::path& path) {
  // Disable memory statistics, which take a global lock on each allocation.
  [[maybe_unused]] static const int configured
    = sqlite3_config(SQLITE_CONFIG_MEMSTATUS, 0);
  if (!check(sqlite3_open_v2(path.c_str(), &db_,
                             SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE
                               | SQLITE_OPEN_NOMUTEX,
                             nullptr)))
    return;
  sqlite3_db_config(db_, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, nullptr);
  constexpr int instructions_between_checks = 200;
  sqlite3_progress_handler(
    db_, instructions_between_checks,
    [](void* self) -> int {
      const auto& connection = *static_cast<sqlite_connection*>(self);
      return connection.pages_read() > connection.pages_max_;
    },
    this);
}

sqlite_connection::~sqlite_connection() {
  for (const auto& [sql, statement] : statements_)
    sqlite3_finalize(statement);
  sqlite3_close(db_);
}

void sqlite_connection::run_script(const std::string& sql) {
  if (error_.empty())
    check(sqlite3_exec(db_, sql.c_str(), nullptr, nullptr, nullptr));
}

std::vector<std::int64_t>
sqlite_connection::run(const std::string& sql,
                       std::initializer_list<argument> arguments,
                       std::size_t pages_max) {
  auto& statement = statements_[sql];
  if (error_.empty() && statement == nullptr)
    check(sqlite3_prepare_v2(db_, sql.c_str(), -1, &statement, nullptr));
  if (!error_.empty())
    return {};
  int number = 0;
  for (const auto& value : arguments)
    if (const auto* text = std::get_if<std::string_view>(&value))
      check(sqlite3_bind_text(statement, ++number, text->data(),
                              static_cast<int>(text->size()), SQLITE_STATIC));
    else
      check(
        sqlite3_bind_int64(statement, ++number, std::get<std::int64_t>(value)));
  count_pages(true);
  pages_max_ = pages_max;
  std::vector<std::int64_t> values;
  while (sqlite3_step(statement) == SQLITE_ROW)
    for (int i = 0; i < sqlite3_column_count(statement); ++i)
      values.push_back(sqlite3_column_int64(statement, i));
  pages_max_ = SIZE_MAX;
  const int code = sqlite3_reset(statement);
  if (code == SQLITE_INTERRUPT || !check(code))
    return {};
  return values;
}

std::set<std::string> sqlite_connection::read_texts(const std::string& sql) {
  std::set<std::string> texts;
  const auto add_row = [](void* into, int, char** columns, char**) {
    if (columns[0] != nullptr)
      static_cast<std::set<std::string>*>(into)->insert(columns[0]);
    return 0;
  };
  if (error_.empty())
    check(sqlite3_exec(db_, sql.c_str(), add_row, &texts, nullptr));
  return texts;
}

void sqlite_connection::fail(std::string reason) {
  if (error_.empty())
    error_ = std::move(reason);
}

/// Avoids `sqlite3_errmsg`, which may quote message text: errors are logged.
bool sqlite_connection::check(int code) {
  if (code != SQLITE_OK)
    fail(sqlite3_errstr(code));
  return code == SQLITE_OK;
}

std::size_t sqlite_connection::count_pages(bool reset) const {
  int hits = 0;
  int misses = 0;
  int unused = 0;
  if (error_.empty()) {
    sqlite3_db_status(db_, SQLITE_DBSTATUS_CACHE_HIT, &hits, &unused, reset);
    sqlite3_db_status(db_, SQLITE_DBSTATUS_CACHE_MISS, &misses, &unused, reset);
  }
  return static_cast<std::size_t>(hits + misses);
}

} // namespace caucus::search
