// The flow from opening a URL to having a session: password login, SSO, and setup, invite or password reset links.

import {
  acceptInvite,
  followSession,
  inviteInfo,
  resetInfo,
  accountNoticeFor,
  serverInfo,
  whySessionEnded,
} from "../api.js";
import { BASE } from "../base_url.js";
import { StaleGuard } from "../client/stale_guard.js";
import { errorText, explainErrors, invalidLinkText } from "../i18n/errors.js";
import { t } from "../i18n/i18n.js";
import { eraseCache } from "../state/storage.js";
import { textButton } from "../ui/dialog.js";
import { h } from "../ui/dom.js";
import { linkOf, userIn } from "../ui/names.js";
import { loginView } from "../views/login.js";
import { messageCard } from "./card.js";
import { endedInviteCard, joinCard, resetCard, setupCard } from "./link_screens.js";
import { entryLinkIn, activationOf, mailedAddressIn } from "./links.js";
import { isBackFromProvider, takeProviderResponse } from "./sso.js";

const expiredText = () => t("Your session has ended. Please log in again.");

function setAddress(url = `${BASE}/`) {
  history.replaceState(null, "", url);
}

/** Whether the URL is a link that needs a screen of its own, even if a user is logged in. */
function isAtLink() {
  return Boolean(entryLinkIn(location.hash) || activationOf(location.hash));
}

function loadingView() {
  return h("p", { class: "loading" }, t("Loading…"));
}

class Entry {
  #show;
  #onSession;
  #session;
  #expired;
  #hasJustSignedOn = false;
  #ssoProblem = "";
  #guard = new StaleGuard();
  #done = new AbortController();

  constructor({ show, onSession, session = null, expired = null }) {
    this.#show = show;
    this.#onSession = onSession;
    this.#session = session;
    this.#expired = expired;
  }

  async start() {
    this.#show(loadingView());
    const { signal } = this.#done;
    // If the session has expired, a login in another tab also logs this tab in.
    if (this.#expired) followSession({ onSession: this.#finish }, signal);
    addEventListener(
      "hashchange",
      () => {
        if (isAtLink()) this.#draw();
      },
      { signal },
    );
    if (isBackFromProvider()) {
      try {
        this.#session = await takeProviderResponse();
        this.#hasJustSignedOn = true;
      } catch (error) {
        this.#ssoProblem = error;
      }
    }
    await this.#draw();
  }

  /** Ends the login flow. Clears invite, setup and reset links from the URL, but keeps deep links to conversations. */
  #finish = (session, conv) => {
    if (this.#done.signal.aborted) return; // another tab's session is in use already
    this.#done.abort();
    // The next user must not see what the previous one had open.
    const isOtherUser = this.#expired && this.#expired.user !== session.user;
    if (conv) setAddress(linkOf(conv, BASE));
    else if (isOtherUser || isAtLink()) setAddress();
    this.#show(loadingView());
    this.#onSession(session);
  };

  #skipLink = () => {
    setAddress();
    return this.#draw();
  };

  async #draw() {
    const request = () => this.#view().catch(error => this.#failure(error));
    await this.#guard.runLatest(request, view => this.#done.signal.aborted || this.#show(view));
  }

  #failure(error) {
    const message = errorText(error);
    return error.retry
      ? messageCard(t("Something went wrong"), message, () => this.#draw(), t("Try again"))
      : messageCard(t("This link does not work"), message, this.#skipLink);
  }

  /** Returns the screen for the current URL, or finishes immediately if the user is already logged in. */
  async #view() {
    const link = entryLinkIn(location.hash);
    // The saved session may have expired or been revoked, so verify it first.
    if (this.#session && (isAtLink() || this.#ssoProblem) && (await whySessionEnded(this.#session))) {
      this.#session = null;
      eraseCache();
    }
    switch (link?.kind) {
      case "setup":
        return this.#setup(link.code);
      case "invite":
        return this.#invite(link.code);
      case "reset":
        return this.#reset(link.code);
      case "email":
      case "unsubscribe":
        return this.#emailLink(link);
      default:
        return this.#session ? this.#resume() : this.#login();
    }
  }

  #resume() {
    const invited = userIn(activationOf(location.hash));
    return invited && invited !== this.#session.user ? this.#otherUsersLink(invited) : this.#finish(this.#session);
  }

  #otherUsersLink(user) {
    return this.#withLogOut(
      messageCard(
        t("This link is for {name}", { name: user }),
        t("You are logged in as {name}. Pass the link on, or log out to use it.", { name: this.#session.user }),
        this.#skipLink,
      ),
    );
  }

  /** Adds a button to `card` that logs the user out, and then opens the link again. */
  #withLogOut(card) {
    const logOut = async () => {
      const { leaveAccount } = await import("./switch_account.js");
      if (!(await leaveAccount(this.#session))) return;
      this.#session = null;
      await this.#draw();
    };
    const onClick = () => logOut().catch(error => this.#show(this.#failure(error)));
    card.querySelector("form").append(textButton(t("Log out"), onClick, "secondary"));
    return card;
  }

  async #login() {
    const [server, reason] = await Promise.all([
      serverInfo().catch(() => null),
      this.#expired && accountNoticeFor(this.#expired),
    ]);
    const notice = reason ?? expiredText();
    const view = loginView({
      server: server ?? { registration: "open" },
      onSession: this.#finish,
      activation: activationOf(location.hash),
      ssoProblem: this.#ssoProblem,
      ...(this.#expired && { user: this.#expired.user, notice }),
    });
    if (!server) this.#refreshWhenOnline(view);
    return view;
  }

  /** Replaces a login form that was rendered offline, and so lacks the server's SSO and
   * registration settings. A form that the user has started to fill in is kept. */
  #refreshWhenOnline(view) {
    let isInUse = false;
    for (const type of ["input", "click"])
      view.addEventListener(type, () => {
        isInUse = true;
      });
    const refresh = async () => {
      const fresh = await this.#login();
      if (view.isConnected && !isInUse) this.#show(fresh);
    };
    addEventListener("online", refresh, { once: true, signal: this.#done.signal });
  }

  async #setup(code) {
    const { setup } = await serverInfo();
    return setup
      ? setupCard(code, this.#finish)
      : messageCard(
          t("This server is already set up"),
          t("The setup link works only once. Log in, or ask for an invite link."),
          this.#skipLink,
        );
  }

  async #reset(code) {
    const reset = await resetInfo(code).catch(explainErrors({ forbidden: invalidLinkText() }));
    // Prevents another logged-in user, such as the admin, from using up the single-use password reset link.
    if (this.#session && this.#session.user !== reset.user) return this.#otherUsersLink(reset.user);
    return resetCard(code, reset, this.#finish);
  }

  async #emailLink({ kind, code }) {
    const { confirmCard, unsubscribeCard } = await import("../email/link_screens.js");
    const handlers = { show: this.#show, onDone: this.#skipLink };
    if (kind === "unsubscribe") return unsubscribeCard(code, handlers);
    const mailed = mailedAddressIn(location.hash);
    if (!mailed) throw new Error(invalidLinkText());
    if (this.#session) return this.#withLogOut(confirmCard(mailed, this.#session, handlers));
    const onSession = session => {
      this.#session = session;
      return this.#draw();
    };
    return loginView({ server: await serverInfo(), onSession, notice: t("Log in to confirm your email address.") });
  }

  async #invite(code) {
    const [server, found] = await Promise.all([this.#session ? null : serverInfo(), inviteInfo(code)]);
    const invite = { ...found, code, isForGroup: "title" in found || "members" in found };
    // The SSO login may itself have consumed the invite's last use. A used invite no longer reveals whether it is for a
    // group, so try to accept it, and ignore the error that a server-wide invite returns.
    if (invite.state === "used" && this.#session && this.#hasJustSignedOn)
      return this.#accept({ code, isForGroup: true }).catch(error =>
        error.retry ? this.#failure(error) : this.#finish(this.#session),
      );
    if (invite.state !== "active") return endedInviteCard(invite, this.#skipLink);
    const join = (session, conv) => this.#join(invite, session, conv);
    if (this.#session && this.#hasJustSignedOn) {
      this.#hasJustSignedOn = false;
      return this.#accept(invite);
    }
    if (this.#session)
      return this.#withLogOut(
        joinCard(invite, this.#session.user, { onJoin: () => join(this.#session), onSkip: this.#skipLink }),
      );
    return loginView({ server, invite, onSession: join, ssoProblem: this.#ssoProblem });
  }

  /** `conv` is set if registration has already added the user to the group. */
  async #join(invite, session, conv) {
    this.#session = session;
    if (conv) this.#finish(session, conv);
    else await this.#accept(invite).catch(error => this.#show(this.#failure(error)));
  }

  async #accept({ code, isForGroup }) {
    const { conv } = isForGroup ? await acceptInvite(this.#session, code) : {};
    this.#finish(this.#session, conv);
  }
}

/**
 * Runs the login flow. Calls `show(element)` for each screen, and finally `onSession(session)`. `options` may also
 * contain `session`, the saved session, or `expired`, a session that has just ended.
 */
export function enter(options) {
  if (options.session && !isAtLink() && !isBackFromProvider()) options.onSession(options.session);
  else new Entry(options).start();
}

/** Reloads the page when a logged-in user opens an invite, setup, activation or reset link in this tab. */
export function followEntryLinks(signal) {
  addEventListener("hashchange", () => isAtLink() && location.reload(), { signal });
}
