// Limits of email: addresses, digests of missed messages, and the SMTP client.
#pragma once

#include <chrono>
#include <cstddef>

namespace caucus::limits {

/// A longer address is invalid (RFC 5321, section 4.5.3.1.3).
inline constexpr std::size_t email_bytes_max = 254;
/// A longer language tag fails with `bad_request`.
inline constexpr std::size_t language_bytes_max = 35;

/// How long a message stays unread before it causes a digest.
inline constexpr auto digest_delay = std::chrono::minutes{15};
/// The least time between two digests to one user.
inline constexpr auto digest_interval = std::chrono::hours{1};
/// Older messages cause no digest, so that a new address or SMTP server does
/// not report the distant past.
inline constexpr auto digest_age_max = std::chrono::days{7};
/// A digest lists this many conversations, and only counts the others.
inline constexpr std::size_t digest_conversations_max = 20;
/// A digest ignores conversations with missed messages beyond this number.
inline constexpr std::size_t digest_search_max = 1000;
/// The unsubscribe link of an older digest fails with `forbidden`.
inline constexpr auto unsubscribe_link_lifetime = std::chrono::days{365};

/// Each node allows this many confirmations, invitations and password resets
/// per `mail_quota_window`. Further requests fail with `rate_limited`.
inline constexpr auto mail_quota_window = std::chrono::hours{1};
inline constexpr unsigned mails_per_requester = 30;
inline constexpr unsigned mails_per_recipient = 3; // of each kind
/// A node counts the mail of this many requesters and recipients. Further ones
/// fail with `rate_limited`.
inline constexpr std::size_t mail_quota_keys_max = 20'000;

/// An SMTP transaction fails after this long.
inline constexpr auto smtp_timeout = std::chrono::seconds{10};
/// SMTP connections per node. Further mail waits.
inline constexpr std::size_t smtp_connections_max = 8;
/// Waiting mail per node. Further mail fails with `unavailable`.
inline constexpr std::size_t mail_queue_max = 1024;

} // namespace caucus::limits
