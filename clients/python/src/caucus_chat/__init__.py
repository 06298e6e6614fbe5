"""The client of a Caucus chat server.

`CaucusClient` is for programs that chat, `CaucusServer` for the back end of a
product: users, tokens, conversations and the event feed. `account` registers people
and logs them in.
"""

from . import account
from .client import CaucusClient
from .errors import CaucusError
from .server import CaucusServer
from .types import (Ack, Attachment, Event, FileLink, FileRef, Group, ImportedMessage,
                    Invite, MatchPage, Notify, NotifyLevel, Page, Profile, Report,
                    Reset, SearchResult, Token, User)
from .webhook import sign_webhook, verify_webhook

__all__ = [
    "Ack", "Attachment", "CaucusClient", "CaucusError", "CaucusServer", "Event",
    "FileLink", "FileRef", "Group", "ImportedMessage", "Invite", "MatchPage", "Notify",
    "NotifyLevel", "Page", "Profile", "Report", "Reset", "SearchResult", "Token",
    "User", "account", "sign_webhook", "verify_webhook",
]
