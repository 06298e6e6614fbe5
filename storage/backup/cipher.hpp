// Encrypts backup objects, or adds only a checksum if no key is configured.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace caucus::backups {

/// Uses XChaCha20-Poly1305 with a random nonce if there is a key, and a BLAKE2b
/// checksum otherwise. Both cover the object's path, so objects cannot be
/// swapped.
class cipher {
public:
  cipher() = default;
  /// Throws if the secret is weak.
  explicit cipher(std::string_view secret);

  /// An empty path disables encryption. Throws if the file has no usable
  /// secret.
  [[nodiscard]] static cipher from_file(const std::string& path);

  [[nodiscard]] bool has_key() const noexcept { return !key_.empty(); }

  /// Returns a 32-byte content hash for object names. The hash is keyed, so an
  /// attacker cannot use a name to confirm a guess at the content.
  [[nodiscard]] std::string hash(std::string_view bytes) const;

  [[nodiscard]] std::string seal(std::string_view path,
                                 std::string_view bytes) const;
  /// Decrypts and verifies the stored backup object `box`. Returns nullopt if
  /// it is corrupt, or was written with another encryption key or path.
  [[nodiscard]] std::optional<std::string> open(std::string_view path,
                                                std::string_view box) const;

private:
  std::string key_;
  std::string hash_key_;
};

} // namespace caucus::backups
