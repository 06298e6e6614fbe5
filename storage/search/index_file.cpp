// One shard's search index: a contentless FTS5 table per partition, plus small
// metadata tables that record what each partition covers.
#include "storage/search/index_file.hpp"

#include "model/limits/search.hpp"

#include <algorithm>

namespace caucus::search {

namespace {

/// An index file with a different format version is rebuilt.
constexpr std::int64_t index_format = 4;

/// With these settings, a power loss may lose the last transactions, but does
/// not corrupt the file.
constexpr auto index_settings = R"(
  PRAGMA locking_mode = EXCLUSIVE;
  PRAGMA synchronous = OFF; -- while the file is still empty
  PRAGMA journal_mode = WAL;
  PRAGMA synchronous = NORMAL;
  PRAGMA wal_autocheckpoint = 256;
  PRAGMA journal_size_limit = 2000000;
  PRAGMA temp_store = MEMORY;
  PRAGMA secure_delete = ON; -- no free page keeps words
)";

constexpr auto index_schema = R"(
  CREATE TABLE conversations (key INTEGER PRIMARY KEY, conv TEXT UNIQUE, seq, id);
  CREATE TABLE ranges (key INTEGER, number INTEGER, oldest, newest, part,
                       PRIMARY KEY (key, number)) WITHOUT ROWID;
  CREATE TABLE parts (part INTEGER PRIMARY KEY, messages);
  CREATE TABLE gaps (key INTEGER, last INTEGER, after,
                     PRIMARY KEY (key, last)) WITHOUT ROWID;
)";

std::string table_of_part(std::int64_t part) {
  return "words" + std::to_string(part);
}

constexpr auto to_sql(std::uint64_t number) {
  return static_cast<std::int64_t>(number);
}

constexpr auto from_sql(std::int64_t number) {
  return static_cast<std::uint64_t>(number);
}

/// Returns the prefix that limits search terms to one range of a conversation's
/// messages. It is unambiguous, because terms start with a letter.
std::string scope_of(std::int64_t conv_key, std::uint64_t range_number) {
  return std::to_string(conv_key) + 'b' + std::to_string(range_number);
}

/// The timestamp is in the high bits, so FTS5 returns messages in time order.
/// Messages in different seq ranges may share a rowid, because each range
/// prefixes its terms differently.
std::int64_t rowid_of(candidate message) {
  return to_sql(from_sql(message.sent_ms) * seq_range_size
                + message.seq.value() % seq_range_size);
}

} // namespace

sqlite_connection& index_file::open() {
  if (db_ && db_->statement_count() > limits::index_statements_max)
    close();
  if (db_)
    return *db_;
  std::error_code ignored; // opening the file below reports any failure
  std::filesystem::create_directory(path_.parent_path(), ignored);
  auto& db = db_.emplace(path_);
  db.run_script(index_settings);
  db.run_script("PRAGMA cache_size = -"
                + std::to_string(limits::index_cache_kib));
  const auto format = db.run("PRAGMA user_version");
  if (format == std::vector<std::int64_t>{0})
    db.run_script("BEGIN; PRAGMA user_version = " + std::to_string(index_format)
                  + ';' + index_schema + "COMMIT");
  else if (format != std::vector{index_format} && db.error().empty()) {
    // An index in another format is not an error: delete it and start a new
    // file. The scan of all conversations at startup fills that file.
    if (remove())
      return open();
    db_.emplace(path_).fail(
      "the search index was written by another version of Caucus");
  }
  return *db_;
}

watermark index_file::watermark_of(const conv_id& conv) {
  if (!exists())
    return {};
  const auto row = open().run(
    "SELECT seq, id FROM conversations WHERE conv = ?", {conv.value()});
  if (row.empty())
    return {};
  return {message_seq{from_sql(row[0])}, message_id{from_sql(row[1])}};
}

std::vector<seq_range> index_file::ranges_of(const conv_id& conv) {
  if (!exists())
    return {};
  const auto values
    = open().run("SELECT number, oldest, newest FROM conversations "
                 "JOIN ranges USING (key) WHERE conv = ?",
                 {conv.value()});
  std::vector<seq_range> ranges;
  for (std::size_t i = 0; i < values.size(); i += 3)
    ranges.push_back({from_sql(values[i]), values[i + 1], values[i + 2]});
  return ranges;
}

std::vector<gap> index_file::gaps_of(const conv_id& conv) {
  if (!exists())
    return {};
  const auto values = open().run("SELECT after, last FROM conversations "
                                 "JOIN gaps USING (key) WHERE conv = ?",
                                 {conv.value()});
  std::vector<gap> gaps;
  for (std::size_t i = 0; i < values.size(); i += 2)
    gaps.push_back(
      {message_seq{from_sql(values[i])}, message_seq{from_sql(values[i + 1])}});
  return gaps;
}

bool index_file::has_gaps() {
  return exists() && !open().run("SELECT 1 FROM gaps LIMIT 1").empty();
}

lookup index_file::find(const conv_id& conv, std::uint64_t range_number,
                        const std::vector<std::string>& terms) {
  auto& db = open();
  const auto row = db.run(
    "SELECT key, part, EXISTS (SELECT 1 FROM gaps WHERE key = ranges.key) "
    "FROM conversations JOIN ranges USING (key) WHERE conv = ? AND number = ?",
    {conv.value(), to_sql(range_number)});
  if (row.empty())
    return {};
  const auto [key, part, is_partial] = std::tuple{row[0], row[1], row[2] != 0};
  std::string query;
  for (const auto& term : terms)
    query += scope_of(key, range_number) + term + ' ';
  lookup found;
  for (const auto rowid : db.run("SELECT rowid FROM " + table_of_part(part)
                                   + " (?) ORDER BY rowid",
                                 {query}, limits::search_lookup_pages_max))
    found.candidates.push_back(
      {to_sql(from_sql(rowid) / seq_range_size),
       message_seq{range_number * seq_range_size
                   + from_sql(rowid) % seq_range_size}});
  found.pages = db.pages_read();
  found.is_complete = !is_partial && db.error().empty()
                      && found.pages <= limits::search_lookup_pages_max;
  return found;
}

void index_file::add(const std::map<conv_id, additions>& batch) {
  if (batch.empty())
    return;
  auto& db = open();
  db.run("BEGIN");
  // Sort by rowid: FTS5 flushes a segment whenever the rowid does not increase.
  std::map<std::int64_t, std::map<std::int64_t, std::string>> rows_by_part;
  for (const auto& [conv, added] : batch) {
    db.run("INSERT INTO conversations (conv, seq, id) VALUES (?1, ?2, ?3) "
           "ON CONFLICT DO UPDATE SET seq = ?2, id = ?3",
           {conv.value(), to_sql(added.through.seq.value()),
            to_sql(added.through.id.value())});
    const auto key
      = db.run("SELECT key FROM conversations WHERE conv = ?", {conv.value()});
    if (key.empty())
      return db.fail("a row is missing from the search index");
    for (const auto& [after, last] : added.gaps)
      db.run(after < last
               ? "REPLACE INTO gaps VALUES (?, ?, ?)"
               : "DELETE FROM gaps WHERE key = ? AND last = ? AND last <= ?",
             {key[0], to_sql(last.value()), to_sql(after.value())});
    const auto parts = widen_ranges(key[0], added);
    for (const auto& [message, terms] : added.terms) {
      const auto number = message.seq.value() / seq_range_size;
      const auto scope = scope_of(key[0], number);
      auto& text = rows_by_part[parts.at(number)][rowid_of(message)];
      for (const auto& term : terms)
        text.append(scope).append(term).push_back(' ');
    }
  }
  for (const auto& [part, rows] : rows_by_part) {
    const auto insert
      = "INSERT INTO " + table_of_part(part) + " (rowid, terms) VALUES (?, ?)";
    for (const auto& [rowid, text] : rows)
      db.run(insert, {rowid, text});
  }
  db.run("COMMIT");
}

std::map<std::uint64_t, std::int64_t>
index_file::widen_ranges(std::int64_t conv_key, const additions& added) {
  std::map<std::uint64_t, std::vector<unix_ms>> times_by_range;
  for (const auto& [message, terms] : added.terms)
    times_by_range[message.seq.value() / seq_range_size].push_back(
      message.sent_ms);
  std::map<std::uint64_t, std::int64_t> parts;
  for (const auto& [number, times] : times_by_range) {
    const auto part = parts[number] = choose_part(conv_key, number);
    db_->run("INSERT INTO ranges VALUES (?1, ?2, ?3, ?4, ?5) ON CONFLICT DO "
             "UPDATE SET oldest = min(oldest, ?3), newest = max(newest, ?4)",
             {conv_key, to_sql(number), std::ranges::min(times),
              std::ranges::max(times), part});
    db_->run("UPDATE parts SET messages = messages + ? WHERE part = ?",
             {to_sql(times.size()), part});
  }
  return parts;
}

std::int64_t index_file::choose_part(std::int64_t conv_key,
                                     std::uint64_t range_number) {
  auto part = db_->run("SELECT part FROM ranges WHERE key = ? AND number = ?",
                       {conv_key, to_sql(range_number)});
  if (part.empty())
    part = db_->run("SELECT part FROM parts WHERE messages < ? LIMIT 1",
                    {limits::index_part_messages});
  if (!part.empty())
    return part[0];
  part = db_->run("INSERT INTO parts (messages) VALUES (0) RETURNING part");
  if (part.empty())
    return 0; // the connection has failed
  db_->run_script("CREATE VIRTUAL TABLE " + table_of_part(part[0])
                  + " USING fts5 (terms, content = '', columnsize = 0, "
                    "detail = none, tokenize = ascii)");
  return part[0];
}

std::set<std::int64_t>
index_file::parts_of(std::span<const storage::message_span> messages) {
  std::set<std::int64_t> parts;
  for (const auto& [first, last] : messages)
    for (const auto part : open().run(
           "SELECT DISTINCT part FROM conversations JOIN ranges USING (key) "
           "WHERE conv BETWEEN ?1 AND ?3 "
           "AND (conv, number) BETWEEN (?1, ?2) AND (?3, ?4)",
           {first.conv, to_sql(first.seq / seq_range_size), last.conv,
            to_sql(last.seq / seq_range_size)}))
      parts.insert(part);
  return parts;
}

std::set<std::string> index_file::drop_part(std::int64_t part) {
  auto& db = open();
  auto convs = db.read_texts(
    "SELECT conv FROM conversations JOIN ranges USING (key) WHERE part = "
    + std::to_string(part));
  db.run("BEGIN");
  db.run("REPLACE INTO gaps SELECT key, (number + 1) * ?2 - 1, "
         "max(number * ?2 - 1, 0) FROM ranges WHERE part = ?1",
         {part, to_sql(seq_range_size)});
  db.run("DELETE FROM ranges WHERE part = ?", {part});
  db.run("DELETE FROM parts WHERE part = ?", {part});
  db.run_script("DROP TABLE IF EXISTS " + table_of_part(part) + "; COMMIT");
  return convs;
}

void index_file::empty_log() {
  const auto result = open().run("PRAGMA wal_checkpoint (TRUNCATE)");
  if (result.empty() || result[0] != 0)
    fail("the search index's write-ahead log cannot be truncated");
}

void index_file::close() {
  if (error().empty())
    db_.reset();
}

bool index_file::remove() {
  db_.reset();
  // Delete the main file last, so that `exists` is true while any file remains.
  for (const auto* ending : {"-wal", "-journal", ""}) {
    std::error_code problem;
    std::filesystem::remove(path_.string() + ending, problem);
    if (problem)
      return false;
  }
  return true;
}

bool index_file::exists() const {
  std::error_code unknown;
  return db_ || std::filesystem::exists(path_, unknown) || unknown;
}

} // namespace caucus::search
