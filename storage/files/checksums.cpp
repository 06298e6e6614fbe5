// Computes block checksums, and verifies whole files.
#include "storage/files/checksums.hpp"

#include "model/limits/file_checksums.hpp"
#include "support/watchdog.hpp"

namespace caucus::files {

std::string checksum_blocks(std::string_view name, std::uint64_t offset,
                            std::string_view bytes) {
  constexpr auto block = limits::checksum_block_bytes;
  std::string checksums;
  for (std::size_t at = 0; at < bytes.size(); at += block) {
    // With the name and the position, another file's checksums never match.
    sha256_hasher hasher;
    hasher.add(name);
    hasher.add(' ' + std::to_string(offset + at) + ' ');
    hasher.add(bytes.substr(at, block));
    checksums += hasher.bytes().substr(0, limits::block_checksum_bytes);
  }
  return checksums;
}

std::uint64_t count_checksum_bytes(std::uint64_t size) noexcept {
  constexpr auto block = limits::checksum_block_bytes;
  return (size + block - 1) / block * limits::block_checksum_bytes;
}

result damaged_object(const std::string& name) {
  return {outcome::damaged, name + " is damaged"};
}

result file_verifier::step() {
  auto piece = read_(offset_, limits::verify_step_bytes);
  is_done_ = !piece.ok() || piece.bytes.size() < limits::verify_step_bytes;
  if (!piece.ok())
    return piece;
  watched_thread::note_progress();
  hasher_.add(piece.bytes);
  checksums_ += checksum_blocks(name_, offset_, piece.bytes);
  offset_ += piece.bytes.size();
  if (!is_done_)
    return {};
  is_intact_ = name_.starts_with(hasher_.hex());
  return is_intact_ ? result{} : damaged_object(name_);
}

result file_verifier::finish() {
  result last;
  while (!is_done_)
    last = step();
  return last;
}

std::string file_verifier::checksums() const {
  return is_intact_ && offset_ > limits::small_upload_bytes ? checksums_ : "";
}

} // namespace caucus::files
