"""The Python SDK for the Caucus chat server.

`CaucusClient` is the WebSocket client, for bots and other chat clients. `CaucusServer` is the REST API client for
backends: users, tokens, conversations and the event feed. `account` handles registration and login, and `types`
contains the protocol's types.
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
