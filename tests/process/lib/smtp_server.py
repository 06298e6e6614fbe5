"""An SMTP server that requires STARTTLS and a login, and prints each email as a line of JSON.

It rejects recipients whose address starts with "unknown". Python's own parser decodes the emails.
Usage: smtp_server.py PORT CERTIFICATE KEY USER PASSWORD
"""

import email
import email.policy
import json
import logging
import ssl
import sys

from aiosmtpd.controller import Controller
from aiosmtpd.smtp import AuthResult

port, certificate, key, user, password = sys.argv[1:]
logging.disable()  # a failed TLS handshake is part of the tests


class Handler:
    async def handle_RCPT(self, server, session, envelope, address, options):
        if address.startswith("unknown"):
            return "550 5.1.1 no such mailbox"
        envelope.rcpt_tos.append(address)
        return "250 OK"

    async def handle_DATA(self, server, session, envelope):
        message = email.message_from_bytes(envelope.content, policy=email.policy.strict)
        headers = {name.lower(): str(value) for name, value in message.items()}
        text = message.get_content().replace("\r\n", "\n")
        print(json.dumps({"to": envelope.rcpt_tos, "headers": headers, "text": text}), flush=True)
        return "250 OK"


def authenticate(server, session, envelope, mechanism, login):
    is_right = (login.login.decode(), login.password.decode()) == (user, password)
    return AuthResult(success=is_right, handled=False)


context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain(certificate, key)
Controller(
    Handler(),
    hostname="127.0.0.1",
    port=int(port),
    tls_context=context,
    require_starttls=True,
    authenticator=authenticate,
    auth_required=True,
).start()
print("{}", flush=True)
sys.stdin.read()  # ends with the test
