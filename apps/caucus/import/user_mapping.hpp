// Maps the users of an export to unique Caucus user IDs.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace caucus::cli {

/// A user's state in the source system. If two users map to the same Caucus ID,
/// the state listed first wins. Users who are not `active` get disabled
/// accounts.
enum class source_user_state {
  active,
  deactivated, // or a bot, whose account no person may claim
  outsider,    // appears in conversations, but not in the user list
};

struct source_user {
  std::string key;    // the id in the source
  std::string user{}; // Caucus ID; only a preference until `assign_ids`
  std::string name{};
  source_user_state state = source_user_state::active;
  /// The source system and the user's ID there, such as `slack:U1`. It is
  /// stored with the account, so that a repeated import recognises the user.
  std::string origin{};
  bool is_admin = false;       // in the source
  std::string password_hash{}; // Argon2id, as auth/password.cpp makes it
  bool is_guest = false;
  std::string email{};
};

/// Which source field becomes the user ID.
enum class id_source { name, email, id };

struct id_options {
  id_source source = id_source::name;
  /// Maps a user's default ID to the one from `--rename-user`.
  std::map<std::string, std::string> renames{};
};

/// Returns the wanted field if it is a valid user id. Otherwise falls back to
/// `name`, then to `id`.
[[nodiscard]] std::string choose_user_id(id_source wanted,
                                         const std::string& name,
                                         const std::string& email,
                                         const std::string& id);

/// A valid id such as `Bob_Jones~123`: the readable part of `name`, and the
/// hash of `key`. Nobody can register a name with a `~`.
[[nodiscard]] std::string derive_id(std::string_view name,
                                    std::string_view key);

/// The author ID for a bot's messages, such as `builds~bot`. It has no account,
/// and never collides with an imported user's ID.
[[nodiscard]] std::string bot_id(std::string_view name);

/// Returns the label that records where an account was imported from, such as
/// `slack:U1`. `key` is the user's ID there, and is hashed if long or invalid.
[[nodiscard]] std::string make_origin(std::string_view system,
                                      std::string_view key);

class user_mapping {
public:
  /// Does nothing if a user with the same source ID (`key`) was already added.
  void add(source_user imported);

  /// Assigns the Caucus user IDs. Call this once, after the last `add`. A user
  /// gets a generated ID if the preferred ID is invalid, or if another user has
  /// equal or higher priority for it. Returns one line per changed ID. Throws
  /// std::runtime_error if a rename is impossible.
  std::vector<std::string>
  assign_ids(const std::map<std::string, std::string>& renames);

  /// Finds a user by their ID in the source system. Null if unknown.
  [[nodiscard]] const source_user* find(const std::string& key) const;

  [[nodiscard]] const std::vector<source_user>& all() const { return users_; }

private:
  std::vector<source_user> users_;
  std::map<std::string, std::size_t> positions_; // in `users_`, by key
};

} // namespace caucus::cli
