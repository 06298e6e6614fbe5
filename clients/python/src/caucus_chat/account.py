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
from .types import (
    Account,
    Enrollment,
    InvitePreview,
    Login,
    LoginList,
    RecoveryCodes,
    Registration,
    SecondFactor,
    TotpSecret,
)


async def _ask(
    url: Urls, method: str, path: str, headers: dict[str, str] | None = None, **fields: Any
) -> dict[str, Any]:
    async with aclosing(NodeList(url, headers or {})) as nodes:
        return await send_request(
            (nodes, {}), method, path, given(**fields), repeat=method == "GET" or path in ("login", "token")
        )


async def registration(url: Urls) -> Registration:
    """Returns {registration, setup?, oidc?}: "open", "invite" or "closed", whether
    the setup link works, and the `label` of single sign-on."""
    return cast(Registration, await _ask(url, "GET", "register"))


async def register(
    url: Urls,
    user: str,
    password: str,
    *,
    name: str | None = None,
    invite: str | None = None,
    setup: str | None = None,
    activation: str | None = None,
) -> Account:
    """Creates an account. Returns {user, conv?}, with the group that it has joined.

    Unless registration is "open", this needs the code of an `invite` link, the code
    of a new server's `setup` link, or an `activation` for this one user.
    """
    return cast(
        Account,
        await _ask(
            url,
            "POST",
            "register",
            user=user,
            password=password,
            name=name,
            invite=invite,
            setup=setup,
            activation=activation,
        ),
    )


async def invite_info(url: Urls, code: str) -> InvitePreview:
    """Says who invites, and where to: {state, creator, creator_name, title?,
    members?, may_register}."""
    return cast(InvitePreview, await _ask(url, "GET", path_of("invites", code)))


async def reset_info(url: Urls, code: str) -> Account:
    """Says whose password a reset link sets, and who made it: {user, by?}."""
    return cast(Account, await _ask(url, "GET", path_of("resets", code)))


async def reset_password(url: Urls, code: str, password: str, *, otp: str | None = None) -> Login:
    """Uses a reset link, which revokes all older tokens, and logs in."""
    return cast(Login, await _ask(url, "POST", path_of("resets", code), password=password, otp=otp))


async def login(url: Urls, user: str, password: str, *, otp: str | None = None) -> Login:
    """Logs in. An unknown name and a wrong password are both `bad_credentials`.

    After `otp_required`, call it again with `otp`: the code from the authenticator app,
    or a recovery code. After `second_factor_required`, use `enable_second_factor`.
    """
    return cast(Login, await _ask(url, "POST", "login", user=user, password=password, otp=otp))


async def renew(url: Urls, token: str) -> Login:
    """Gets a new token with a valid one."""
    return cast(Login, await _ask(url, "POST", "token", bearer(token)))


async def change_password(url: Urls, token: str, password: str, new_password: str) -> Login:
    """Changes the password, and revokes all older tokens."""
    return cast(Login, await _ask(url, "POST", "password", bearer(token), password=password, new_password=new_password))


async def logout(url: Urls, token: str, *, everywhere: bool = False) -> None:
    """Ends this token's login; with `everywhere`, all of the user's logins."""
    await _ask(url, "POST", "logout", bearer(token), everywhere=everywhere)


async def logins(url: Urls, token: str) -> LoginList:
    """Returns {logins}: the user's own, the last renewed one first. One is `current`."""
    return cast(LoginList, await _ask(url, "GET", "logins", bearer(token)))


async def end_login(url: Urls, token: str, id: str) -> None:
    """Ends a login, with its sessions and pushes. "others" ends all but the current one."""
    await _ask(url, "DELETE", path_of("logins", id), bearer(token))


async def second_factor(url: Urls, token: str) -> SecondFactor:
    """Returns {enabled, available, required, recovery_codes_left}."""
    return cast(SecondFactor, await _ask(url, "GET", "second-factor", bearer(token)))


async def start_second_factor(url: Urls, user: str) -> TotpSecret:
    """Returns a new `secret` for an authenticator app, and its `url` for a QR code."""
    return cast(TotpSecret, await _ask(url, "POST", "second-factor/start", user=user))


async def enable_second_factor(
    url: Urls, user: str, password: str, *, secret: str, new_otp: str, otp: str | None = None
) -> Enrollment:
    """Revokes all tokens, logs in, and returns the `recovery_codes` too.

    `new_otp` is the app's code for `secret`. With `otp`, it replaces the user's second factor.
    """
    return cast(
        Enrollment,
        await _ask(
            url, "POST", "second-factor/enable", user=user, password=password, secret=secret, new_otp=new_otp, otp=otp
        ),
    )


async def disable_second_factor(url: Urls, user: str, password: str, *, otp: str) -> None:
    """Turns the second factor off."""
    await _ask(url, "POST", "second-factor/disable", user=user, password=password, otp=otp)


async def renew_recovery_codes(url: Urls, user: str, password: str, *, otp: str) -> RecoveryCodes:
    """Replaces all recovery codes."""
    return cast(RecoveryCodes, await _ask(url, "POST", "second-factor/renew", user=user, password=password, otp=otp))
