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
  // Never prepare a statement again because its arguments have changed.
  sqlite3_db_config(db_, SQLITE_DBCONFIG_ENABLE_QPSG, 1, nullptr);
}

sqlite_connection::~sqlite_connection() {
  for (const auto& [sql, statement] : statements_)
    sqlite3_finalize(statement);
  sqlite3_close(db_);
}

void sqlite_connection::run_script(const std::string& sql) {
  if (status_)
    check(sqlite3_exec(db_, sql.c_str(), nullptr, nullptr, nullptr));
}

sqlite3_stmt*
sqlite_connection::bind(const std::string& sql,
                        std::initializer_list<argument> arguments) {
  auto& statement = statements_[sql];
  if (status_ && statement == nullptr)
    check(sqlite3_prepare_v2(db_, sql.c_str(), -1, &statement, nullptr));
  if (!status_)
    return nullptr;
  int number = 0;
  for (const auto& value : arguments)
    if (const auto* text = std::get_if<std::string_view>(&value))
      check(sqlite3_bind_blob(statement, ++number, text->data(),
                              static_cast<int>(text->size()), SQLITE_STATIC));
    else
      check(
        sqlite3_bind_int64(statement, ++number, std::get<std::int64_t>(value)));
  return statement;
}

std::vector<std::int64_t>
sqlite_connection::run(const std::string& sql,
                       std::initializer_list<argument> arguments) {
  auto* statement = bind(sql, arguments);
  std::vector<std::int64_t> values;
  while (statement != nullptr && sqlite3_step(statement) == SQLITE_ROW)
    for (int i = 0; i < sqlite3_column_count(statement); ++i)
      values.push_back(sqlite3_column_int64(statement, i));
  if (!check(sqlite3_reset(statement)))
    values.clear();
  return values;
}

std::vector<std::string>
sqlite_connection::read_blobs(const std::string& sql,
                              std::initializer_list<argument> arguments) {
  auto* statement = bind(sql, arguments);
  std::vector<std::string> blobs;
  while (statement != nullptr && sqlite3_step(statement) == SQLITE_ROW)
    for (int i = 0; i < sqlite3_column_count(statement); ++i) {
      const auto* bytes
        = static_cast<const char*>(sqlite3_column_blob(statement, i));
      blobs.emplace_back(bytes, bytes + sqlite3_column_bytes(statement, i));
    }
  if (!check(sqlite3_reset(statement)))
    blobs.clear();
  return blobs;
}

bool sqlite_connection::is_in_transaction() const {
  return status_ && sqlite3_get_autocommit(db_) == 0;
}

void sqlite_connection::fail(std::string reason) {
  if (status_)
    status_ = unexpected{std::move(reason)};
}

/// Avoids `sqlite3_errmsg`, which may quote message text: errors are logged.
bool sqlite_connection::check(int code) {
  if (code != SQLITE_OK)
    fail(sqlite3_errstr(code));
  return code == SQLITE_OK;
}

} // namespace caucus::search
