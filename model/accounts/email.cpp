// Validates email addresses.
#include "model/accounts/email.hpp"

#include "model/limits/mail.hpp"
#include "support/text.hpp"

#include <algorithm>

namespace caucus {

namespace {

bool has_only(std::string_view text, std::string_view punctuation) {
  return !text.empty() && std::ranges::all_of(text, [punctuation](char c) {
    return is_letter_or_digit(c) || punctuation.find(c) != punctuation.npos;
  });
}

} // namespace

bool valid_email(std::string_view address) noexcept {
  if (address.size() > limits::email_bytes_max || address.ends_with('.')
      || !has_only(take_part(address, '@'), ".!#$%&'*+/=?^_`{|}~-"))
    return false;
  do {
    const auto label = take_part(address, '.');
    if (!has_only(label, "-") || label.starts_with('-') || label.ends_with('-'))
      return false;
  } while (!address.empty());
  return true;
}

} // namespace caucus
