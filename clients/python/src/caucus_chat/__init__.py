"""The Python SDK for the Caucus chat server.

`Bot` runs handlers for messages and button clicks. `CaucusClient` is the WebSocket client. `CaucusServer` is the REST
API client for backends: users, tokens, conversations and the event feed. `account` handles registration and login, and
`types` contains the protocol's types.
"""

from . import account, types
from .bot import Bot, ClickContext, MessageContext
from .client import CaucusClient
from .cursor_file import CursorFile
from .errors import CaucusError
from .server import CaucusServer
from .text import visible_text
from .webhook import sign_webhook, verify_webhook

__all__ = [
    "Bot",
    "CaucusClient",
    "CaucusError",
    "CaucusServer",
    "ClickContext",
    "CursorFile",
    "MessageContext",
    "account",
    "sign_webhook",
    "types",
    "verify_webhook",
    "visible_text",
]
