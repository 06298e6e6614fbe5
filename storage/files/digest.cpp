// SHA-256 and random names. OpenSSL uses the processor's SHA instructions,
// which libsodium does not.
#include "storage/files/digest.hpp"

#include "support/encoding/base64.hpp"
#include "support/freed_by.hpp"
#include "support/watchdog.hpp"

#include <openssl/evp.h>
#include <openssl/rand.h>

#include <cstdlib>
#include <fstream>
#include <new>

namespace caucus::files {

namespace {

unsigned char* bytes_of(std::string& text) {
  return reinterpret_cast<unsigned char*>(text.data());
}

} // namespace

sha256_hasher::sha256_hasher() : context_(EVP_MD_CTX_new(), EVP_MD_CTX_free) {
  if (!context_
      || EVP_DigestInit_ex(context_.get(), EVP_sha256(), nullptr) != 1)
    throw std::bad_alloc{};
}

void sha256_hasher::add(std::string_view bytes) {
  EVP_DigestUpdate(context_.get(), bytes.data(), bytes.size());
}

std::string sha256_hasher::hex() const {
  return to_hex(bytes());
}

std::string sha256_hasher::bytes() const {
  const sha256_hasher copy;
  std::string hash(sha256_digits / 2, '\0');
  if (EVP_MD_CTX_copy_ex(copy.context_.get(), context_.get()) != 1
      || EVP_DigestFinal_ex(copy.context_.get(), bytes_of(hash), nullptr) != 1)
    throw std::bad_alloc{};
  return hash;
}

std::string sha256_hex(std::string_view bytes) {
  sha256_hasher hasher;
  hasher.add(bytes);
  return hasher.hex();
}

std::optional<local_file> measure_file(const std::string& path) {
  std::ifstream in{path, std::ios::binary};
  auto file = measure_stream(in);
  if (file)
    file->path = path;
  return file;
}

std::optional<local_file> measure_stream(std::istream& in) {
  sha256_hasher hasher;
  std::string block(64 * 1024, '\0');
  std::uint64_t size = 0;
  while (in) {
    in.read(block.data(), std::ssize(block));
    const auto count = static_cast<std::size_t>(in.gcount());
    hasher.add({block.data(), count});
    size += count;
    watched_thread::note_progress();
  }
  if (in.bad() || !in.eof())
    return std::nullopt;
  return local_file{{}, size, hasher.hex()};
}

std::string md5_base64(std::FILE* in) {
  const std::unique_ptr<EVP_MD_CTX, freed_by<&EVP_MD_CTX_free>> context{
    EVP_MD_CTX_new()};
  if (!context || EVP_DigestInit_ex(context.get(), EVP_md5(), nullptr) != 1)
    return {};
  std::string block(64 * 1024, '\0');
  while (const auto count = std::fread(block.data(), 1, block.size(), in))
    EVP_DigestUpdate(context.get(), block.data(), count);
  unsigned size = 0;
  EVP_DigestFinal_ex(context.get(), bytes_of(block), &size);
  return to_base64({block.data(), size});
}

std::string random_hex() {
  constexpr int size = 16;
  std::string bytes(size, '\0');
  if (RAND_bytes(bytes_of(bytes), size) != 1)
    std::abort(); // the system's random number generator is unavailable
  return to_hex(bytes);
}

} // namespace caucus::files
