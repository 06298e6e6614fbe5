// The interface through which actors store the contents of uploaded files.
#pragma once

#include "support/expected.hpp"

#include <cstdint>
#include <string>

namespace caucus::files {

enum class outcome : std::uint8_t {
  done,
  missing, // reads only: the store is reachable, but has no such object
  failed,  // the store is unreachable or returned an error; may be retried
  damaged, // verified reads and writes only: the content has a wrong checksum
};

struct [[nodiscard]] result {
  outcome code = outcome::done;
  std::string problem{}; // error details for operators, not for clients
  std::string bytes{};   // the data returned by a read

  [[nodiscard]] bool ok() const noexcept { return code == outcome::done; }
};

/// A position in a listing of a bucket's object versions.
struct version_cursor {
  std::string key{}; // empty at the start and at the end
  std::string version{};
};

/// A local file that will not be modified any more.
struct local_file {
  std::string path;
  std::uint64_t size = 0; // bytes
  std::string sha256{};   // 64 hex digits
};

/// Stores immutable objects. An object's name is its SHA-256 in lower-case hex,
/// followed by any of `0-9 a-z - _ .`.
///
/// Thread safe. `put`, `read` and `remove` are blocking and idempotent. They
/// fail on shutdown, or when a bucket has failed all retries
/// (model/limits/buckets.hpp).
class file_store {
public:
  virtual ~file_store() = default;

  /// Succeeds when the object is durable. It may be a hard link to `source`, so
  /// the caller may delete that file, but must not write to it. After a failure
  /// the object is complete or absent.
  virtual result put(const std::string& name, const local_file& source) = 0;

  /// Reads `length` bytes into memory, or fewer at the end of the object.
  /// The caller must verify them: see `checked_reader` and `file_verifier`.
  virtual result read(const std::string& name, std::uint64_t offset,
                      std::size_t length)
    = 0;

  /// Also succeeds if there is no such object.
  virtual result remove(const std::string& name) = 0;

  /// Fails if uploads are disabled, with the reason in words for clients. A
  /// temporarily unreachable store does not disable uploads. Never blocks.
  [[nodiscard]] virtual expected<void> check_uploads_enabled() const = 0;
};

} // namespace caucus::files
