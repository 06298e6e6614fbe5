// Issues and checks session tokens: JWTs (RFC 7519) with HS256, by libjwt.
#pragma once

#include "auth/key_ring.hpp"
#include "auth/token_refusals.hpp"
#include "model/accounts/token_rule.hpp"
#include "model/conversations/message.hpp"
#include "model/error.hpp"
#include "model/ids.hpp"
#include "model/time.hpp"
#include "support/expected.hpp"

#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace caucus::auth {

/// Reads the secret. At the first start it creates one, with mode 0600, and
/// syncs it. Fails if others may read the file, or if its size is wrong.
/// The file, `token.key`, holds an encoded key_ring that all nodes share.
[[nodiscard]] expected<std::string>
load_or_create_secret(const std::filesystem::path& file);

/// Reads the secret, but never creates one.
[[nodiscard]] expected<std::string>
load_secret(const std::filesystem::path& file);

/// Stores a secret received from the cluster, with mode 0600, and syncs it.
/// Replaces an existing file. Returns one line for people if it fails.
[[nodiscard]] std::string store_secret(const std::filesystem::path& file,
                                       std::string_view bytes);

/// Writes a new file with mode 0600, syncs and renames it, so a crash leaves no
/// half secret. False: see errno.
[[nodiscard]] bool replace_private_file(const std::filesystem::path& file,
                                        std::string_view bytes);

/// The `iss` claim of this cluster's tokens. External issuers cannot use it.
inline constexpr const char* own_issuer = "caucus";

class issuer_registry;
class key_registry;

/// The facts that a valid token proves.
struct claims {
  user_id user;
  unix_ms expires_ms = 0;
  token_facts token{};
  /// A service key brings its own role. All other tokens have `member` here.
  user_role role = user_role::member;
  /// A service key, and the keys that made it. Empty for all other tokens.
  key_list keys{};
  /// When the person gave a password, or used single sign-on. A refresh keeps
  /// it. 0: the token comes from a back end or another issuer.
  unix_ms login_ms = 0;
  /// The key that has signed it. Empty: a service key, or another issuer.
  std::optional<unix_ms> key_id{};
  /// The API key or service that created it with `user.token`, or empty.
  user_id created_by{};
};

/// Whether the token's holder has authenticated within
/// limits::admin_login_age_max. A renewal does not count. The users of a back
/// end or another issuer cannot log in here, so a new token from there counts.
[[nodiscard]] bool is_recent_login(unix_ms login_ms, const token_facts& token,
                                   unix_ms now);

/// Signs and checks tokens, and checks service keys. Thread safe. A call takes
/// a few microseconds.
class token_authority {
public:
  /// `others`: external issuers whose tokens are also accepted. `refusals`:
  /// receives the reason for each refused token. `keys`: the service keys. All
  /// three may be null.
  explicit token_authority(std::string secret_bytes,
                           std::shared_ptr<const issuer_registry> others
                           = nullptr,
                           std::shared_ptr<token_refusals> refusals = nullptr,
                           std::shared_ptr<key_registry> keys = nullptr);

  /// Follows a ring that changes. `is_cut_off`: whether this node may have
  /// missed a new key. A token of an unknown, newer key then gets
  /// errc::unavailable, so that its client stays logged in.
  token_authority(std::shared_ptr<const key_ring> ring,
                  std::function<bool()> is_cut_off,
                  std::shared_ptr<const issuer_registry> others = nullptr,
                  std::shared_ptr<token_refusals> refusals = nullptr,
                  std::shared_ptr<key_registry> keys = nullptr);

  /// Whether the key of a token has ended since `verify`. Ask after a wait.
  [[nodiscard]] bool has_key_ended(std::optional<unix_ms> key_id,
                                   unix_ms now) const;

  /// Creates a token for `who.user` and the epoch `who.token.epoch`. Expires at
  /// `who.expires_ms`, rounded down to seconds. Each token is unique. With
  /// `who.token.serial`, it belongs to the login `who.token.hash`.
  [[nodiscard]] std::string issue(const claims& who, unix_ms now) const;

  /// Checks form, algorithm, signature, user and expiry, but not whether the
  /// token was revoked: only the user's shard knows
  /// (model/accounts/token_rule.hpp). Returns errc::none and fills `out`, or
  /// returns bad_token or token_expired. Also accepts service keys, which no
  /// shard needs to confirm.
  [[nodiscard]] errc verify(std::string_view token, unix_ms now,
                            claims& out) const;

  /// Creates an operator's token that expires at `expires_ms`. It has no user,
  /// so it cannot open a session. `issue` never gives its role.
  [[nodiscard]] std::string issue_admin(unix_ms expires_ms, unix_ms now) const;

  /// Creates an activation link to register as `user`. It expires at
  /// `expires_ms`, allows nothing else, and creates or claims at most one
  /// account.
  [[nodiscard]] std::string
  issue_activation(const user_id& user, unix_ms expires_ms, unix_ms now) const;

  /// Returns errc::none if it invites `user`, else bad_token or token_expired.
  /// `issued_ms`, unless null, receives when the activation link was made.
  [[nodiscard]] errc verify_activation(std::string_view activation,
                                       const user_id& user, unix_ms now,
                                       unix_ms* issued_ms = nullptr) const;

  /// Records why the user's shard refused a token with a valid signature:
  /// bad_token, forbidden (the account has another issuer) or user_not_found.
  /// Returns the code that the client gets.
  errc refuse(errc verdict) const;

  /// Returns errc::none for an operator's token, or a key with the role admin.
  /// Returns errc::forbidden for another key or a user's token, whatever the
  /// user's name is. Else bad_token or token_expired.
  [[nodiscard]] errc verify_admin(std::string_view token, unix_ms now) const;

  /// Whether this cluster has signed the token for a user, and it has not
  /// expired. Records no refusal.
  [[nodiscard]] bool is_login(std::string_view token, unix_ms now) const;

  /// Signs `bytes` for one `purpose`, as text for a URL. Anybody can read them.
  [[nodiscard]] std::string seal(std::string_view purpose,
                                 std::string_view bytes) const;

  /// The bytes in `code`. Empty unless `seal` has made it for this purpose,
  /// with a key that is still valid.
  [[nodiscard]] std::optional<std::string>
  unseal(std::string_view purpose, std::string_view code, unix_ms now) const;

  /// Hides `bytes` from all who lack the secret, such as readers of a backup.
  /// Equal bytes give equal boxes, until the next rotation.
  [[nodiscard]] std::string encrypt(std::string_view bytes) const;

  /// Empty unless `encrypt` has made `box` with a key of the ring, even an
  /// ended one.
  [[nodiscard]] std::optional<std::string> decrypt(std::string_view box) const;

private:
  struct grants;
  [[nodiscard]] std::string sign(const grants& grants, unix_ms now) const;
  [[nodiscard]] errc open(std::string_view token, unix_ms now,
                          grants& out) const;
  [[nodiscard]] bool may_await_key(unix_ms id, unix_ms now) const;
  errc verify_other(std::string_view token, unix_ms now, claims& out) const;
  errc verify_key(std::string_view text, unix_ms now, claims& out) const;
  /// Records why a token is refused, and returns `code`.
  errc note(errc code, token_fault fault, std::string why) const;

  std::shared_ptr<const key_ring> ring_;
  std::function<bool()> is_cut_off_;
  std::shared_ptr<const issuer_registry> others_;
  std::shared_ptr<token_refusals> refusals_;
  std::shared_ptr<key_registry> keys_;
};

} // namespace caucus::auth
