// Maps the users of an export to unique Caucus user IDs.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace caucus::cli {

/// In order of priority when users compete for an ID. Users who are not
/// `active` get disabled accounts.
enum class person_state {
  active,
  deactivated,
  outsider, // appears in conversations, but not in the user list
};

struct old_person {
  std::string key;    // the id in the source
  std::string user{}; // Caucus ID; only a preference until `assign_ids`
  std::string name{};
  person_state state = person_state::active;
  /// Stored with the account, so that a later import recognises it.
  std::string origin{};
  bool is_admin = false;       // in the source
  std::string password_hash{}; // Argon2id, as auth/password.cpp makes it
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

/// Returns an origin such as `slack:U1`. A long or invalid key is hashed.
[[nodiscard]] std::string make_origin(std::string_view system,
                                      std::string_view key);

class people_directory {
public:
  /// Does nothing if the key is known.
  void add(old_person person);

  /// Call this once, after the last `add`. A user gets a derived ID if the
  /// preferred ID is invalid, or if another user has equal or higher priority
  /// for it. Returns one line per changed ID. Throws std::runtime_error if a
  /// rename is impossible.
  std::vector<std::string>
  assign_ids(const std::map<std::string, std::string>& renames);

  /// Null if the key is unknown.
  [[nodiscard]] const old_person* find(const std::string& key) const;

  [[nodiscard]] const std::vector<old_person>& all() const { return people_; }

private:
  std::vector<old_person> people_;
  std::map<std::string, std::size_t> positions_; // in `people_`, by key
};

} // namespace caucus::cli
