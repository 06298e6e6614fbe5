// Interface of the actor that sends email.
#pragma once

#include "actors/messages/interfaces/push.hpp"
#include "net/outbound/mail/mail.hpp"

namespace caucus {

struct send_mail {
  outbound::mail content;
  user_id user{};         // whom the email is for, or who asked for it
  bool is_digest = false; // nobody waits for it, so other mail goes first
  /// Set if the requester has no quota. The mailer then fails with
  /// errc::rate_limited beyond limits::mails_per_recipient.
  bool is_limited = false;
};

/// MAILER: one per node.
using mailer_actor = caf::typed_actor<
  // Makes one attempt. Fails with errc::forbidden if email is not configured,
  // and with errc::refused if the SMTP server does not accept the email. A
  // digest that is worth another attempt fails with errc::unavailable.
  caf::result<frame::reply>(send_mail),
  // INTERNAL: the SMTP server's response, from the client's thread.
  caf::result<void>(push_done)>;

} // namespace caucus
