// Gives OpenSSL allocation functions that count.
#include "net/socket/tls_memory.hpp"

#include <openssl/crypto.h>

#include <cstdlib>
#include <malloc.h>

namespace caucus::net {

namespace {

thread_local std::ptrdiff_t tls_balance = 0;

std::ptrdiff_t size_of_block(void* block) {
  return static_cast<std::ptrdiff_t>(::malloc_usable_size(block));
}

void free_counted(void* block, const char*, int) {
  tls_balance -= size_of_block(block);
  std::free(block);
}

void* resize_counted(void* block, std::size_t size, const char* file,
                     int line) {
  if (size == 0 && block != nullptr) {
    free_counted(block, file, line);
    return nullptr;
  }
  const auto before = size_of_block(block);
  auto* resized = std::realloc(block, size);
  if (resized != nullptr)
    tls_balance += size_of_block(resized) - before;
  return resized;
}

void* allocate_counted(std::size_t size, const char* file, int line) {
  return resize_counted(nullptr, size, file, line);
}

/// OpenSSL accepts the functions only before its first allocation, so this runs
/// before all static initialisers.
[[gnu::constructor(101)]] void install_counting_allocator() {
  CRYPTO_set_mem_functions(allocate_counted, resize_counted, free_counted);
}

} // namespace

std::ptrdiff_t tls_allocated_bytes() noexcept {
  return tls_balance;
}

} // namespace caucus::net
