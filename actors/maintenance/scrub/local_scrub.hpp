// Verifies one node's database, uploads and search index, step by step.
#pragma once

#include "model/cluster/scrub_state.hpp"
#include "model/files/file.hpp"
#include "storage/files/digest.hpp"
#include "storage/files/object_store.hpp"
#include "storage/rocks/verification.hpp"

#include <functional>
#include <optional>

namespace caucus {

namespace storage {
class database;
}
namespace search {
class node_index;
}

struct scrub_targets {
  storage::database* db = nullptr;
  search::node_index* index = nullptr; // may be null
  files::object_store_ptr uploads{};   // the data directory's; may be null
  /// Whether all uploads belong in `uploads`, so that none may be missing.
  std::function<bool()> has_all_uploads = [] { return true; };
};

/// Runs the phases `files` and `shards` of a `scrub_pass`. A new object resumes
/// at the pass's file or shard. Blocks, and is not thread safe.
class local_scrub {
public:
  /// `pass` must outlive this object.
  local_scrub(scrub_targets targets, scrub_pass& pass);

  /// Verifies one SST file, or about limits::scrub_step_bytes of other data.
  /// Returns roughly how many bytes it has read. Corruption of the database is
  /// recorded in its `corruption_record`, and other findings in the pass.
  std::size_t step();

  /// The progress of the pass, counting each of its phases as a third.
  [[nodiscard]] std::uint32_t percent() const;

private:
  enum class part : std::uint8_t { log, tables, uploads, index };

  struct upload_in_progress {
    file_id id;
    std::string name;
    std::uint64_t offset = 0;
    files::sha256_hasher hasher{};
  };

  std::size_t verify_next_file();
  std::size_t verify_rows(storage::shard_part which, part then);
  void find_next_upload();
  std::size_t verify_upload();
  std::size_t verify_index();
  [[nodiscard]] std::optional<file_row> find_stored(const file_id& id) const;
  void note(const storage::io_status& status);
  [[nodiscard]] shard_id shard() const;

  scrub_targets targets_;
  scrub_pass& pass_;
  std::vector<storage::table_file> files_; // the last is verified next
  std::size_t file_count_ = 0;
  part part_ = part::log;
  std::string key_; // the position within `part_`
  std::optional<upload_in_progress> upload_;
  std::int64_t index_block_ = 0;
};

} // namespace caucus
