// Hashes and verifies passwords with argon2id (RFC 9106), using libsodium.
#include "auth/password.hpp"

#include "model/limits.hpp"
#include "support/folding.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <sodium.h>
#include <tuple>
#include <uninorm.h>
#include <unistr.h>
#include <zxcvbn.h>

namespace caucus::auth {

namespace {

/// A dummy hash: as slow to verify as a real hash, but matches no known
/// password.
constexpr std::string_view nobody
  = "$argon2id$v=19$m=65536,t=2,p=1$AAAAAAAAAAAAAAAAAAAAAA$"
    "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA";

struct hash_cost {
  unsigned memory_kib = 0;
  unsigned passes = 0;
  unsigned lanes = 0;
};

bool read_cost(const char* hash, hash_cost& cost) {
  return std::sscanf(hash, "$argon2id$v=19$m=%7u,t=%7u,p=%7u$",
                     &cost.memory_kib, &cost.passes, &cost.lanes)
         == 3;
}

/// Performs dummy work, so that a low-cost `hash` takes as long to verify as a
/// hash with our default cost parameters.
void pad_to_own_cost(const char* hash) {
  constexpr std::uint64_t passes = crypto_pwhash_OPSLIMIT_INTERACTIVE;
  constexpr std::uint64_t bytes = crypto_pwhash_MEMLIMIT_INTERACTIVE;
  hash_cost cost;
  (void)read_cost(hash, cost);
  const auto spent
    = std::uint64_t{1024} * cost.memory_kib * cost.passes / passes;
  std::array<char, crypto_pwhash_STRBYTES> unused{};
  if (spent < bytes)
    std::ignore
      = crypto_pwhash_str(unused.data(), "", 0, passes, bytes - spent);
}

/// Parses `hash` without computing a hash. Returns 0 if it has our default cost
/// parameters, 1 if it has different ones, and -1 if it is malformed.
int compare_cost(const std::string& hash) {
  return crypto_pwhash_str_needs_rehash(hash.c_str(),
                                        crypto_pwhash_OPSLIMIT_INTERACTIVE,
                                        crypto_pwhash_MEMLIMIT_INTERACTIVE);
}

/// Whether zxcvbn, which knows common passwords, names and words, ranks the
/// password among an attacker's first 2^15 guesses. Rate limits slow down
/// further guessing. Long passwords are skipped, because they are slow to rank.
bool is_guessed_early(const std::string& password) {
  constexpr std::size_t bytes_max = 32;
  constexpr double bits_min = 15;
  return password.size() <= bytes_max && password.find('\0') == password.npos
         && ZxcvbnMatch(password.c_str(), nullptr, nullptr) < bits_min;
}

/// These words are rejected even with added digits and punctuation.
constexpr std::string_view common_password_words[]{
  "abc",      "abcd",     "admin",    "administrator", "asdf",   "baseball",
  "caucus",   "changeme", "computer", "contrasena",    "dragon", "football",
  "hello",    "iloveyou", "internet", "letmein",       "monkey", "pass",
  "passw0rd", "password", "passwort", "princess",      "qwer",   "qwerty",
  "qwertz",   "secret",   "sunshine", "superman",      "test",   "trustno",
  "welcome",  "whatever"};

constexpr std::string_view key_sequences[]{
  "012345678901234567890",      "12345678910",     "abcdefghijklmnopqrstuvwxyz",
  "qwertyuiopasdfghjklzxcvbnm", "qwertzuiop",      "azertyuiop",
  "1q2w3e4r5t6y7u8i9o0p",       "1qaz2wsx3edc4rfv"};

/// Drops case, accents, whitespace and punctuation.
std::string fold_password(std::string_view text) {
  std::string folded;
  for (const auto& word : fold_words(text))
    folded += word;
  return folded;
}

bool is_key_sequence(const std::string& folded) {
  constexpr std::size_t length_min = 6;
  const std::string reversed{folded.rbegin(), folded.rend()};
  return folded.size() >= length_min
         && std::ranges::any_of(key_sequences, [&](std::string_view keys) {
              return keys.find(folded) != keys.npos
                     || keys.find(reversed) != keys.npos;
            });
}

/// Whether `folded` is just `word`, possibly repeated, plus a few digits or a
/// keyboard sequence.
bool is_variation_of(std::string_view word, std::string folded) {
  constexpr std::size_t digits_max = 6;
  if (word.empty() || folded.find(word) == folded.npos)
    return false;
  for (auto at = folded.find(word); at != folded.npos;
       at = folded.find(word, at))
    folded.erase(at, word.size());
  return is_key_sequence(folded)
         || (folded.size() <= digits_max
             && folded.find_first_not_of("0123456789") == folded.npos);
}

/// Detects passwords such as "aaaaaaaa" or "12341234". `text` must be longer
/// than four bytes.
bool is_short_repetition(std::string_view text) {
  return text.starts_with(text.substr(3)) || text.starts_with(text.substr(4));
}

} // namespace

bool initialise() noexcept {
  return sodium_init() >= 0;
}

std::string normalise(std::string_view password) {
  const auto* bytes = reinterpret_cast<const std::uint8_t*>(password.data());
  if (u8_check(bytes, password.size()) != nullptr)
    return std::string{password};
  std::size_t size = 0;
  const std::unique_ptr<std::uint8_t, decltype(&std::free)> found{
    u8_normalize(UNINORM_NFKC, bytes, password.size(), nullptr, &size),
    &std::free};
  if (!found)
    return std::string{password};
  return {reinterpret_cast<const char*>(found.get()), size};
}

expected<void> validate_password(std::string_view password,
                                 std::string_view user,
                                 std::string_view display_name) {
  const auto normal = password.size() > limits::password_typed_bytes_max
                        ? ""
                        : normalise(password);
  if (normal.size() < limits::password_bytes_min
      || normal.size() > limits::password_bytes_max)
    return unexpected{"The password must be 8 to 256 bytes long."};
  auto names = fold_words(std::string{user} + ' ' + std::string{display_name});
  names.push_back(fold_password(user));
  names.push_back(fold_password(user.substr(0, user.find('@'))));
  names.push_back(fold_password(display_name));
  auto spelled = normal; // undo substitutions, as in "P@$$word"
  std::ranges::replace(spelled, '@', 'a');
  std::ranges::replace(spelled, '$', 's');
  bool is_common = is_short_repetition(normal) || is_guessed_early(normal);
  for (const auto& folded : {fold_password(normal), fold_password(spelled)}) {
    const auto matches
      = [&](std::string_view word) { return is_variation_of(word, folded); };
    if (std::ranges::any_of(names, matches))
      return unexpected{
        "This password is too similar to your name. Choose another one."};
    is_common |= std::ranges::any_of(common_password_words, matches)
                 || is_key_sequence(folded);
  }
  if (is_common)
    return unexpected{
      "This password is too easy to guess. Choose another one."};
  return {};
}

std::string hash_password(std::string_view password) {
  const auto normal = normalise(password);
  std::array<char, crypto_pwhash_STRBYTES> out{};
  if (crypto_pwhash_str(out.data(), normal.data(), normal.size(),
                        crypto_pwhash_OPSLIMIT_INTERACTIVE,
                        crypto_pwhash_MEMLIMIT_INTERACTIVE)
      != 0)
    return {};
  return out.data();
}

bool is_password_hash(const std::string& text) {
  hash_cost cost;
  return read_cost(text.c_str(), cost)
         && cost.memory_kib <= limits::hash_memory_kib_max
         && cost.passes <= limits::hash_passes_max
         && cost.lanes <= limits::hash_lanes_max
         && text.size() <= limits::hash_bytes_max && compare_cost(text) >= 0;
}

bool needs_rehash(const std::string& hash) {
  return compare_cost(hash) > 0;
}

bool verify_password(std::string_view hash, std::string_view password) {
  std::array<char, crypto_pwhash_STRBYTES> text{}; // NUL-terminated
  if (!hash.starts_with('$') || hash.size() >= text.size())
    hash = nobody; // the account has no password, or a locked one
  hash.copy(text.data(), hash.size());
  const auto gives_hash = [&text](std::string_view form) {
    if (crypto_pwhash_str_verify(text.data(), form.data(), form.size()) == 0)
      return true;
    pad_to_own_cost(text.data());
    return false;
  };
  const auto normal = normalise(password);
  return gives_hash(normal) || (normal != password && gives_hash(password));
}

} // namespace caucus::auth
