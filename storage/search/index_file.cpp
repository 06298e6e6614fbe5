// Stores one shard's segments and their metadata in SQLite.
#include "storage/search/index_file.hpp"

#include "model/limits/search.hpp"
#include "storage/format/checksum.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace caucus::search {

namespace {

/// An index file with a different format version is rebuilt.
constexpr std::int64_t index_format = 5;

/// The values of the column `is_stale`, besides 0.
constexpr std::int64_t stale_before_1_3 = 1;
constexpr std::int64_t stale_since_1_3 = 2;

/// With these settings, a power loss may lose the last transactions, but does
/// not corrupt the file.
constexpr auto index_settings = R"(
  PRAGMA page_size = 1024;
  PRAGMA locking_mode = EXCLUSIVE;
  PRAGMA synchronous = OFF; -- while the file is still empty
  PRAGMA journal_mode = WAL;
  PRAGMA synchronous = NORMAL;
  PRAGMA wal_autocheckpoint = 1024;
  PRAGMA journal_size_limit = 2000000;
  PRAGMA temp_store = MEMORY;
  PRAGMA secure_delete = ON; -- no free page keeps words
)";

constexpr auto index_schema = R"(
  CREATE TABLE conversations (conv PRIMARY KEY, seq, id) WITHOUT ROWID;
  CREATE TABLE segments (conv, after, last, weight, is_stale, oldest, newest,
                         first_block, block_count,
                         PRIMARY KEY (conv, last)) WITHOUT ROWID;
  CREATE TABLE edits (conv, seq, PRIMARY KEY (conv, seq)) WITHOUT ROWID;
  CREATE TABLE blocks (id INTEGER PRIMARY KEY, padding, bytes);
)";

/// Despite `secure_delete`, rebalancing a B-tree leaves copies of rows in the
/// unused space of its pages. Overflow pages are never copied, so all words are
/// stored there: a block's row starts with padding for the bytes that must stay
/// in the B-tree, and the rest fills whole overflow pages. Both sizes follow
/// from the page size (https://sqlite.org/fileformat.html, "B-tree Pages").
constexpr std::int64_t in_tree_bytes = (1024 - 12) * 32 / 255 - 23;
constexpr std::size_t overflow_page_bytes = 1024 - 4;

/// SQLite has no checksums, so a block's padding starts with one. In blocks
/// that were written before release 1.2, the padding has only zeros.
std::string make_block_padding(std::string_view block) {
  std::string padding;
  byte_writer{padding}.u32(storage::crc32c(block));
  padding.resize(in_tree_bytes);
  return padding;
}

constexpr auto to_sql(std::uint64_t number) {
  return static_cast<std::int64_t>(number);
}

constexpr auto from_sql(std::int64_t number) {
  return static_cast<std::uint64_t>(number);
}

std::int64_t to_sql(message_seq seq) {
  return to_sql(seq.value());
}

} // namespace

sqlite_connection& index_file::open() {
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
  else if (format != std::vector{index_format} && db.status()) {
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

std::vector<std::string> index_file::conversations(const std::string& after,
                                                   std::size_t limit) {
  if (!exists())
    return {};
  return open().read_blobs(
    "SELECT conv FROM conversations WHERE conv > ? ORDER BY conv LIMIT ?",
    {after, to_sql(limit)});
}

std::vector<segment_info> index_file::segments_of(const conv_id& conv,
                                                  message_seq after,
                                                  std::size_t limit) {
  constexpr std::size_t columns = 8;
  if (!exists())
    return {};
  const auto values = open().run(
    "SELECT after, last, weight, is_stale, oldest, newest, first_block, "
    "block_count FROM segments WHERE conv = ? AND last > ? "
    "ORDER BY last LIMIT ?",
    {conv.value(), to_sql(after), to_sql(limit)});
  std::vector<segment_info> segments;
  for (std::span row{values}; !row.empty(); row = row.subspan(columns)) {
    const seq_range seqs{message_seq{from_sql(row[0])},
                         message_seq{from_sql(row[1])}};
    if (seqs.last <= std::max(seqs.after, std::exchange(after, seqs.last))) {
      fail("the search index has an invalid segment");
      return {};
    }
    segments.push_back({seqs, from_sql(row[2]), row[3] != 0, row[4], row[5],
                        row[6], row[7], row[3] == stale_before_1_3});
  }
  return segments;
}

bool index_file::cached_segment::may_match(
  std::span<const std::string> terms) const {
  return !filter || std::ranges::all_of(terms, [this](const std::string& term) {
    return filter->may_match(term);
  });
}

void index_file::list_segments(const conv_id& conv,
                               std::span<const std::string> terms,
                               std::vector<listed_segment>& into) {
  const auto add = [&](const segment_info& info, bool may_match) {
    into.push_back(
      {&conv, info.seqs, info.oldest_ms, info.newest_ms, may_match});
  };
  if (const auto cached = cache_.find(conv); cached != cache_.end()) {
    for (const auto& segment : cached->second)
      add(segment.info, segment.may_match(terms));
    return;
  }
  const auto segments = segments_of(conv);
  for (const auto& segment : segments)
    add(segment, true);
  if (segments.size() > limits::index_cached_segments_max || !status())
    return;
  if (cache_.size() >= limits::index_cached_conversations_max)
    cache_.clear();
  auto& cached = cache_[conv];
  cached.reserve(segments.size());
  for (const auto& segment : segments)
    cached.push_back({segment});
}

void index_file::preload(const conv_id& conv) {
  if (cache_.size() >= limits::index_cached_conversations_max)
    return;
  std::vector<listed_segment> segments;
  list_segments(conv, {}, segments);
  for (const auto& segment : segments)
    if (auto* cached = find_cached(conv, segment.seqs))
      load_filter(*cached);
}

void index_file::load_filter(cached_segment& segment) {
  if (!segment.filter)
    segment.filter = make_term_filter(read_block(segment.info.first_block));
}

index_file::cached_segment* index_file::find_cached(const conv_id& conv,
                                                    seq_range seqs) {
  if (const auto cached = cache_.find(conv); cached != cache_.end())
    for (auto& segment : cached->second)
      // A stale segment has candidates for every search.
      if (const auto& info = segment.info;
          info.seqs.after == seqs.after && info.seqs.last == seqs.last
          && info.block_count == 1 && !info.is_stale)
        return &segment;
  return nullptr;
}

std::vector<message_seq> index_file::edits_in(const conv_id& conv,
                                              const segment_info& segment) {
  std::vector<message_seq> seqs;
  if (segment.is_stale)
    for (const auto seq : open().run(
           "SELECT seq FROM edits WHERE conv = ? AND seq > ? AND seq <= ?",
           {conv.value(), to_sql(segment.seqs.after),
            to_sql(segment.seqs.last)}))
      seqs.emplace_back(from_sql(seq));
  return seqs;
}

lookup index_file::find(const conv_id& conv, seq_range seqs,
                        const std::vector<std::string>& terms) {
  lookup found;
  if (auto* cached = find_cached(conv, seqs)) {
    load_filter(*cached);
    if (!cached->may_match(terms))
      return {.is_complete = status().has_value()};
  }
  // Segments may have been merged or split since the caller listed them.
  while (seqs.after < seqs.last) {
    const auto next = segments_of(conv, seqs.after, 1);
    if (next.empty() || next[0].seqs.after > seqs.after)
      break;
    // The blocks that a stale segment reads depend on removed words, so they
    // must not affect the cost, which decides where a page of results ends.
    std::size_t bytes = 0;
    const auto matches
      = read(next[0], &bytes).find(terms, edits_in(conv, next[0]));
    found.bytes += next[0].is_stale
                     ? std::min(from_sql(next[0].block_count), terms.size() + 2)
                         * 2 * overflow_page_bytes
                     : bytes;
    for (const auto message : matches)
      if (message.seq > seqs.after && message.seq <= seqs.last)
        found.candidates.push_back(message);
    seqs.after = next[0].seqs.last;
  }
  std::ranges::sort(found.candidates);
  found.is_complete = seqs.after >= seqs.last && status();
  return found;
}

segment_reader index_file::read(const segment_info& segment,
                                std::size_t* bytes) {
  const auto read_numbered
    = [this, bytes, first = from_sql(segment.first_block)](std::size_t number) {
        auto block = read_block(to_sql(first + number));
        if (bytes != nullptr)
          *bytes += block.size();
        return block;
      };
  return {segment.seqs.after, from_sql(segment.block_count), read_numbered};
}

std::string index_file::read_block(std::int64_t id) {
  auto found
    = open().read_blobs("SELECT padding, bytes FROM blocks WHERE id = ?", {id});
  if (found.empty())
    fail("a row is missing from the search index");
  else if (found[0].find_first_not_of('\0') != std::string::npos
           && found[0] != make_block_padding(found[1]))
    fail("a block of the search index has a wrong checksum");
  return status() ? std::move(found[1]) : std::string{};
}

void index_file::verify_tables() {
  close(); // the caches would hide damage
  cache_.clear();
  if (!exists())
    fail("the search index file is missing");
  for (const std::string table : {"conversations", "segments", "edits"})
    if (open().read_blobs("PRAGMA integrity_check(" + table + ')', {})
        != std::vector<std::string>{"ok"})
      fail("the search index has failed SQLite's integrity check");
}

std::int64_t index_file::verify_blocks(std::int64_t first, std::size_t limit) {
  const auto ids
    = open().run("SELECT id FROM blocks WHERE id >= ? ORDER BY id LIMIT ?",
                 {first, to_sql(limit)});
  for (const auto id : ids)
    (void)read_block(id);
  return ids.size() == limit && ids.back() >= first && status() ? ids.back() + 1
                                                                : 0;
}

sqlite_connection& index_file::transaction() {
  auto& db = open();
  if (!db.is_in_transaction())
    db.run("BEGIN");
  return db;
}

sqlite_connection& index_file::change_segments(const conv_id& conv) {
  cache_.erase(conv);
  return transaction();
}

void index_file::set_watermark(const conv_id& conv, watermark through) {
  transaction().run(
    "INSERT INTO conversations VALUES (?1, ?2, ?3) "
    "ON CONFLICT DO UPDATE SET seq = ?2, id = ?3",
    {conv.value(), to_sql(through.seq), to_sql(through.id.value())});
}

void index_file::erase_watermark(const conv_id& conv) {
  transaction().run("DELETE FROM conversations WHERE conv = ?", {conv.value()});
}

segment_info index_file::add(const conv_id& conv, segment_info segment,
                             segment_builder content) {
  auto& db = change_segments(conv);
  std::tie(segment.oldest_ms, segment.newest_ms) = content.time_bounds();
  const auto last_block = db.run("SELECT max(id) FROM blocks");
  segment.first_block = last_block.empty() ? 0 : last_block[0] + 1;
  segment.block_count = 0;
  for (auto& block :
       std::move(content).encode(segment.seqs.after, 2 * overflow_page_bytes)) {
    const auto pages = (block.size() - 1) / overflow_page_bytes + 1;
    block.resize(pages * overflow_page_bytes);
    db.run("INSERT INTO blocks VALUES (?, ?, ?)",
           {segment.first_block + segment.block_count++,
            make_block_padding(block), block});
  }
  db.run("INSERT INTO segments VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)",
         {conv.value(), to_sql(segment.seqs.after), to_sql(segment.seqs.last),
          to_sql(segment.weight), segment.is_stale ? stale_since_1_3 : 0,
          segment.oldest_ms, segment.newest_ms, segment.first_block,
          segment.block_count});
  return segment;
}

void index_file::extend(const conv_id& conv, segment_info& segment,
                        message_seq last) {
  change_segments(conv).run(
    "UPDATE segments SET last = ? WHERE conv = ? AND last = ?",
    {to_sql(last), conv.value(), to_sql(segment.seqs.last)});
  segment.seqs.last = last;
}

void index_file::mark_stale(const conv_id& conv, segment_info& segment) {
  if (!std::exchange(segment.is_stale, true))
    change_segments(conv).run(
      "UPDATE segments SET is_stale = ? WHERE conv = ? AND last = ?",
      {stale_since_1_3, conv.value(), to_sql(segment.seqs.last)});
}

void index_file::erase(const conv_id& conv, const segment_info& segment) {
  auto& db = change_segments(conv);
  db.run("DELETE FROM segments WHERE conv = ? AND last = ?",
         {conv.value(), to_sql(segment.seqs.last)});
  db.run("DELETE FROM blocks WHERE id >= ?1 AND id < ?1 + ?2",
         {segment.first_block, segment.block_count});
}

void index_file::add_edit(const conv_id& conv, message_seq message) {
  transaction().run("INSERT OR IGNORE INTO edits VALUES (?, ?)",
                    {conv.value(), to_sql(message)});
}

void index_file::erase_edits(const conv_id& conv, seq_range seqs) {
  transaction().run("DELETE FROM edits WHERE conv = ? AND seq > ? AND seq <= ?",
                    {conv.value(), to_sql(seqs.after), to_sql(seqs.last)});
}

void index_file::commit() {
  if (db_ && db_->is_in_transaction())
    db_->run("COMMIT");
}

void index_file::empty_log() {
  const auto result = open().run("PRAGMA wal_checkpoint (TRUNCATE)");
  if (result.empty() || result[0] != 0)
    fail("the search index's write-ahead log cannot be truncated");
}

void index_file::close() {
  if (status())
    db_.reset();
}

bool index_file::remove() {
  db_.reset();
  cache_.clear();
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
