"""The client of a Caucus chat server.

`CaucusClient` is for programs that chat, `CaucusServer` for the back end of a
product: users, tokens, conversations and the event feed. `account` registers people
and logs them in. `types` has the objects of the protocol.
"""

from . import account, types
from .client import CaucusClient
from .cursor_file import CursorFile
from .errors import CaucusError
from .server import CaucusServer
from .webhook import sign_webhook, verify_webhook

__all__ = [
    "CaucusClient",
    "CaucusError",
    "CaucusServer",
    "CursorFile",
    "account",
    "sign_webhook",
    "types",
    "verify_webhook",
]
