// SHA-256 and random names, as lower-case hex.
#pragma once

#include "storage/files/file_store.hpp"

#include <cstdio>
#include <iosfwd>
#include <memory>
#include <optional>
#include <string_view>

struct evp_md_ctx_st;

namespace caucus::files {

inline constexpr std::size_t sha256_digits = 64;

/// Computes a SHA-256 hash incrementally.
class sha256_hasher {
public:
  sha256_hasher();

  void add(std::string_view bytes);

  /// The hash of all bytes so far. More may follow.
  [[nodiscard]] std::string hex() const;
  [[nodiscard]] std::string bytes() const;

private:
  std::unique_ptr<evp_md_ctx_st, void (*)(evp_md_ctx_st*)> context_;
};

[[nodiscard]] std::string sha256_hex(std::string_view bytes);

/// Reads a file to compute its size and hash. Returns nullopt on failure.
[[nodiscard]] std::optional<local_file> measure_file(const std::string& path);

/// Computes the size and hash of the rest of a stream. The result has no path.
[[nodiscard]] std::optional<local_file> measure_stream(std::istream& in);

/// The MD5 hash of the rest of a stream, for the header Content-MD5. Empty if
/// OpenSSL offers no MD5, as in FIPS mode.
[[nodiscard]] std::string md5_base64(std::FILE* in);

/// Returns 32 random hex digits.
[[nodiscard]] std::string random_hex();

} // namespace caucus::files
