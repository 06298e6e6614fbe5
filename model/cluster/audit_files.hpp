// The messages with which nodes copy each other's audit log files.
#pragma once

#include "support/version_marks.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace caucus {

/// Asks for the files that have grown since an earlier `audit_listing`.
struct list_audit_files {
  static constexpr version_number added_in = 6;

  std::uint64_t boot = 0;    // of the earlier listing, or 0
  std::uint64_t version = 0; // of the earlier listing, or 0
  bool flushes = false;      // write the queued records first
};

struct audit_file_size {
  static constexpr version_number added_in = 6;

  std::string name{};
  std::uint64_t bytes = 0;
};

struct audit_listing {
  static constexpr version_number added_in = 6;

  std::uint64_t boot = 0; // random; versions restart when it changes
  std::uint64_t version = 0;
  std::vector<audit_file_size> files{};
  bool has_more = false;
};

struct read_audit_file {
  static constexpr version_number added_in = 6;

  std::string name{};
  std::uint64_t offset = 0;
};

struct audit_chunk {
  static constexpr version_number added_in = 6;

  std::string lines{}; // whole lines; empty at the end of the file
};

/// Makes a node copy the newest records of all other nodes now.
struct copy_audit_files {
  static constexpr version_number added_in = 6;

  std::uint32_t wait_ms = 0; // respond after this time at the latest
};

} // namespace caucus
