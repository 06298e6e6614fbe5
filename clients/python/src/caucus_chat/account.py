"""What a person does over HTTP: register, log in, and use invite and reset links.

`url` is the node's address, such as "https://host.example/chat", or a list of several
nodes. A request that changes something is sent only once, because a link may work only
once. Each function raises a CaucusError if the node refuses or none answers.
"""

from contextlib import aclosing
from typing import Any, cast

from .checks import given
from .node_list import NodeList, Urls
from .transport import bearer, path_of, send_request
from .types import Account, InvitePreview, Login, Registration


async def _ask(url: Urls, method: str, path: str, headers: dict[str, str] | None = None,
               **fields: Any) -> dict[str, Any]:
    async with aclosing(NodeList(url, headers or {})) as nodes:
        return await send_request((nodes, {}), method, path, given(**fields),
                                  repeat=method == "GET" or path in ("login", "token"))


async def registration(url: Urls) -> Registration:
    """Returns {registration, setup?, oidc?}: "open", "invite" or "closed", whether
    the setup link works, and the `label` of single sign-on."""
    return cast(Registration, await _ask(url, "GET", "register"))


async def register(url: Urls, user: str, password: str, *, name: str | None = None,
                   invite: str | None = None, setup: str | None = None,
                   activation: str | None = None) -> Account:
    """Creates an account. Returns {user, conv?}, with the group that it has joined.

    Unless registration is "open", this needs the code of an `invite` link, the code
    of a new server's `setup` link, or an `activation` for this one user.
    """
    return cast(Account, await _ask(
        url, "POST", "register", user=user, password=password, name=name,
        invite=invite, setup=setup, activation=activation))


async def invite_info(url: Urls, code: str) -> InvitePreview:
    """Says who invites, and where to: {state, creator, creator_name, title?,
    members?, may_register}."""
    return cast(InvitePreview, await _ask(url, "GET", path_of("invites", code)))


async def reset_info(url: Urls, code: str) -> Account:
    """Says whose password a reset link sets, and who made it: {user, by?}."""
    return cast(Account, await _ask(url, "GET", path_of("resets", code)))


async def reset_password(url: Urls, code: str, password: str) -> Login:
    """Uses a reset link, which revokes all older tokens, and logs in."""
    return cast(Login, await _ask(
        url, "POST", path_of("resets", code), password=password))


async def login(url: Urls, user: str, password: str) -> Login:
    """Logs in. An unknown name and a wrong password are both `bad_credentials`."""
    return cast(Login, await _ask(url, "POST", "login", user=user, password=password))


async def renew(url: Urls, token: str) -> Login:
    """Gets a new token with a valid one."""
    return cast(Login, await _ask(url, "POST", "token", bearer(token)))


async def change_password(url: Urls, token: str, password: str,
                          new_password: str) -> Login:
    """Changes the password, and revokes all older tokens."""
    return cast(Login, await _ask(url, "POST", "password", bearer(token),
                                  password=password, new_password=new_password))


async def logout(url: Urls, token: str, *, everywhere: bool = False) -> None:
    """Revokes this token; with `everywhere`, all of the user's tokens."""
    await _ask(url, "POST", "logout", bearer(token), everywhere=everywhere)
