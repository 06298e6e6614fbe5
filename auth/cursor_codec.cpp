// An encrypted cursor is a prefix, and then in base64url: a checksum, a random
// nonce, and the padded fields with their authentication tag. The fields are
// the node's disk write position for rollback detection (may be empty), a dot,
// and the Raft log positions.
#include "auth/cursor_codec.hpp"

#include "support/bytes.hpp"
#include "support/encoding/base64.hpp"

#include <array>
#include <optional>
#include <sodium.h>

namespace caucus::auth {

namespace {

constexpr std::string_view encrypted_cursor_prefix = "A";
constexpr std::size_t cursor_checksum_bytes = 4;
constexpr std::size_t cursor_nonce_bytes
  = crypto_aead_xchacha20poly1305_ietf_NPUBBYTES;
constexpr std::size_t cursor_tag_bytes
  = crypto_aead_xchacha20poly1305_ietf_ABYTES;
/// Cursors are padded to this block size, because the length of the varints
/// would leak the Raft log positions. One block encodes to under 400
/// characters.
constexpr std::size_t cursor_block_bytes = 253;

unsigned char* cursor_bytes(std::string& text) {
  return reinterpret_cast<unsigned char*>(text.data());
}

/// The encryption key depends on the cluster id. Restoring a backup changes
/// that id, and so expires all cursors.
auto derive_cursor_key(token_key from, cluster_id cluster) {
  static_assert(key_ring::key_bytes == crypto_kdf_KEYBYTES);
  std::array<unsigned char, crypto_aead_xchacha20poly1305_ietf_KEYBYTES> key{};
  crypto_kdf_derive_from_key(key.data(), key.size(), cluster.value(),
                             "synccurs", cursor_bytes(from.bytes));
  return key;
}

/// The checksum is not a security measure. It distinguishes a corrupt cursor
/// (`bad_request`) from a cursor issued before a restore (`cursor_expired`).
std::string checksum_of_box(const std::string& box, const user_id& user) {
  std::string checksum;
  append_big_endian(checksum, stable_hash(box + user.value()),
                    cursor_checksum_bytes);
  return checksum;
}

std::string encrypt_cursor(const cursor_codec& codec, std::string fields) {
  auto size = fields.size();
  fields.resize(size + cursor_block_bytes);
  sodium_pad(&size, cursor_bytes(fields), size, cursor_block_bytes,
             fields.size());
  // Use the oldest valid signing key: other nodes may not have the newest yet.
  const auto key
    = derive_cursor_key(codec.keys.valid(codec.now).back(), codec.cluster);
  auto user = codec.user.value();
  std::string box(cursor_nonce_bytes + size + cursor_tag_bytes, '\0');
  auto* nonce = cursor_bytes(box);
  randombytes_buf(nonce, cursor_nonce_bytes);
  crypto_aead_xchacha20poly1305_ietf_encrypt(
    nonce + cursor_nonce_bytes, nullptr, cursor_bytes(fields), size,
    cursor_bytes(user), user.size(), nullptr, nonce, key.data());
  return box;
}

/// Also tries expired signing keys, so that cursors survive a key rotation.
std::optional<std::string> decrypt_cursor(const cursor_codec& codec,
                                          std::string box) {
  auto user = codec.user.value();
  std::string fields(box.size() - cursor_nonce_bytes - cursor_tag_bytes, '\0');
  const auto* nonce = cursor_bytes(box);
  for (const auto& key : codec.keys.all()) {
    const auto error = crypto_aead_xchacha20poly1305_ietf_decrypt(
      cursor_bytes(fields), nullptr, nullptr, nonce + cursor_nonce_bytes,
      box.size() - cursor_nonce_bytes, cursor_bytes(user), user.size(), nonce,
      derive_cursor_key(key, codec.cluster).data());
    std::size_t size = 0;
    if (error == 0
        && sodium_unpad(&size, cursor_bytes(fields), fields.size(),
                        cursor_block_bytes)
             == 0)
      return fields.substr(0, size);
  }
  return std::nullopt;
}

} // namespace

std::string cursor_codec::to_text(const sync_cursor& cursor) const {
  if (cursor.empty())
    return {};
  const auto box = encrypt_cursor(*this, stamp + '.' + cursor.encode());
  return std::string{encrypted_cursor_prefix}
         + to_base64url(checksum_of_box(box, user) + box);
}

errc cursor_codec::parse(std::string_view text, sync_cursor& out,
                         std::string* stamp_out) const {
  if (!text.starts_with(encrypted_cursor_prefix))
    return errc::bad_request;
  const auto bytes
    = from_base64url(text.substr(encrypted_cursor_prefix.size())).value_or("");
  if (bytes.size()
      < cursor_checksum_bytes + cursor_nonce_bytes + cursor_tag_bytes)
    return errc::bad_request;
  const auto box = bytes.substr(cursor_checksum_bytes);
  if (!bytes.starts_with(checksum_of_box(box, user)))
    return errc::bad_request;
  const auto fields = decrypt_cursor(*this, box).value_or("");
  const auto dot = fields.find('.');
  if (dot == std::string::npos || !out.decode(fields.substr(dot + 1)))
    return errc::cursor_expired;
  if (stamp_out != nullptr)
    *stamp_out = fields.substr(0, dot);
  return errc::none;
}

} // namespace caucus::auth
