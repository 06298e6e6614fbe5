// Encrypts the objects of a backup, or only gives them a checksum.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace caucus::backups {

/// With a key: XChaCha20-Poly1305 with a random nonce. Without one: BLAKE2b.
/// Both cover the object's path, so no object can stand in for another.
class cipher {
public:
  cipher() = default;
  /// Throws if the secret is weak.
  explicit cipher(std::string_view secret);

  /// An empty path gives no key. Throws if the file has no usable secret.
  [[nodiscard]] static cipher from_file(const std::string& path);

  [[nodiscard]] bool has_key() const noexcept { return !key_.empty(); }

  /// 32 bytes. Keyed, so that a name does not confirm a guess at the content.
  [[nodiscard]] std::string hash(std::string_view bytes) const;

  [[nodiscard]] std::string seal(std::string_view path,
                                 std::string_view bytes) const;
  /// Nothing if `box` is damaged, or was sealed with another key or path.
  [[nodiscard]] std::optional<std::string> open(std::string_view path,
                                                std::string_view box) const;

private:
  std::string key_;
  std::string hash_key_;
};

} // namespace caucus::backups
