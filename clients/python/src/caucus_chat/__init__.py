"""The client of a Caucus chat server.

`CaucusClient` is for programs that chat, `CaucusServer` for the back end of a
product: users, tokens, conversations and the event feed. `account` registers people
and logs them in.
"""

from . import account
from .client import CaucusClient
from .errors import CaucusError
from .server import CaucusServer
from .types import (Ack, Attachment, Check, Event, FileLink, FileRef, Group, Hook,
                    ImportedMessage, Invite, MatchPage, Member, Notify, NotifyLevel,
                    Page, Presence, Profile, Report, Reset, Right, Rights, SearchResult,
                    StreamEnd, Token, UploadInfo, User, Webhook)
from .webhook import sign_webhook, verify_webhook

__all__ = [
    "Ack", "Attachment", "CaucusClient", "CaucusError", "CaucusServer", "Check",
    "Event", "FileLink", "FileRef", "Group", "Hook", "ImportedMessage", "Invite",
    "MatchPage", "Member", "Notify", "NotifyLevel", "Page", "Presence", "Profile",
    "Report", "Reset", "Right", "Rights", "SearchResult", "StreamEnd", "Token",
    "UploadInfo", "User", "Webhook", "account", "sign_webhook", "verify_webhook",
]
