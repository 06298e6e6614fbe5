// SHA-256 and random names. libsodium does the work.
#include "files/digest.hpp"

#include "support/encoding.hpp"

#include <cstdlib>
#include <fstream>
#include <sodium.h>

namespace caucus::files {

namespace {

unsigned char* bytes_of(std::string& text) {
  return reinterpret_cast<unsigned char*>(text.data());
}

} // namespace

std::string sha256_hex(std::string_view bytes) {
  std::string hash(crypto_hash_sha256_BYTES, '\0');
  crypto_hash_sha256(bytes_of(hash),
                     reinterpret_cast<const unsigned char*>(bytes.data()),
                     bytes.size());
  return to_hex(hash);
}

std::optional<local_file> measure_file(const std::string& path) {
  std::ifstream in{path, std::ios::binary};
  crypto_hash_sha256_state state;
  crypto_hash_sha256_init(&state);
  std::string block(64 * 1024, '\0');
  std::uint64_t size = 0;
  while (in) {
    in.read(block.data(), std::ssize(block));
    const auto count = static_cast<std::uint64_t>(in.gcount());
    crypto_hash_sha256_update(&state, bytes_of(block), count);
    size += count;
  }
  if (in.bad() || !in.eof())
    return std::nullopt;
  std::string hash(crypto_hash_sha256_BYTES, '\0');
  crypto_hash_sha256_final(&state, bytes_of(hash));
  return local_file{path, size, to_hex(hash)};
}

std::string random_hex() {
  if (sodium_init() < 0)
    std::abort(); // the system has no random numbers
  std::string bytes(16, '\0');
  randombytes_buf(bytes.data(), bytes.size());
  return to_hex(bytes);
}

} // namespace caucus::files
