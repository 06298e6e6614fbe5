// An account's email address (docs/internals/decisions/0131-email.md).
//
// These structs are stored on disk, so new fields must be appended and have a
// default (support/codec.hpp).
#pragma once

#include "model/time.hpp"
#include "support/version_marks.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace caucus {

/// Who has confirmed that an address belongs to the user. The values are stored
/// on disk, so never renumber them.
enum class confirmed_by : std::uint8_t {
  nobody = 0, // an admin, a backend or an import set the address
  provider = 1,
  user = 2,
  last = user,
};

struct account_email {
  static constexpr version_number added_in = 5;

  /// Empty if the address was removed. The other fields then remain, so that
  /// the next SSO login or import does not undo the user's choices.
  std::string address{};
  confirmed_by confirmation = confirmed_by::nobody;
  bool wants_digests = false;
  std::string language{}; // a BCP 47 tag; empty: English

  [[nodiscard]] bool is_confirmed() const noexcept {
    return !address.empty() && confirmation != confirmed_by::nobody;
  }

  [[nodiscard]] bool receives_digests() const noexcept {
    return !address.empty() && wants_digests;
  }

  bool operator==(const account_email&) const = default;
};

/// What the digests so far have covered.
struct digest_state {
  static constexpr version_number added_in = 5;

  /// Messages up to this time need no further digest. From cluster version 6,
  /// `pushed_row::digested` advances instead.
  unix_ms covered_ms = 0;
  unix_ms sent_ms = 0;

  bool operator==(const digest_state&) const = default;
};

/// An activation link that the SMTP server has accepted.
struct emailed_activation {
  static constexpr version_number added_in = 6;

  unix_ms link_stamp = 0;
  unix_ms expires_ms = 0;
  std::uint32_t run = 0; // the `run` of the request that sent it

  bool operator==(const emailed_activation&) const = default;
};

/// The path of a digest's `List-Unsubscribe` URL, without its code.
inline constexpr std::string_view unsubscribe_prefix
  = "/api/v1/email/unsubscribe/";

/// Whether `address` is a "valid email address" of the HTML standard, section
/// 4.10.5.1.5. Such an address is ASCII, and needs no quoting in a header.
[[nodiscard]] bool valid_email(std::string_view address) noexcept;

} // namespace caucus
