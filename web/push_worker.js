// The part of the service worker that shows push notifications and opens their conversation on a click. It is a classic
// script, because not all browsers support module workers, so the bundler injects the functions from worker_imports.js.
// URLs are relative to this script.

function wordsOf({ type, kind, title, from: id, from_name: from = id, unread, text }) {
  if (type === "test") return { title: "Caucus", body: t("Notifications work on this device.") };
  if (type === "redacted") return { title: "Caucus", body: t("You have new messages.") };
  if (type === "login_required")
    return { title: "Caucus", body: t("Your session has expired. Log in to receive notifications.") };
  const count = tn("{count} new message", "{count} new messages", unread || 1);
  if (kind !== "group" || (!title && from)) return { title: from, body: text || count };
  return {
    title: title || t("Group"),
    body: !from
      ? text || count
      : text
        ? t("{name}: {text}", { name: from, text })
        : tn(
            "{count} new message, the last one from {name}",
            "{count} new messages, the last one from {name}",
            unread || 1,
            { name: from },
          ),
  };
}

/** If earlier messages are still unread, their count silently replaces the text of the read or deleted message. */
async function clearNotifications(shown, { conv, badge }) {
  if (!badge || shown.length === 0) return shown.forEach(notification => notification.close());
  await followPageLanguage();
  const [{ title, icon }] = shown;
  const { body } = wordsOf({ unread: badge });
  return self.registration.showNotification(title, { body, tag: conv, silent: true, icon, data: { conv } });
}

/** A conversation has one notification: a new one replaces the old one. */
async function takePush(push) {
  const { conv, seq, thread, cause, type } = push;
  const tag = conv ?? type;
  const shown = await self.registration.getNotifications({ tag });
  if (type === "clear") return clearNotifications(shown, push);
  await followPageLanguage();
  const { title, body } = wordsOf({ ...push, text: await pushTextOf(push) });
  // Do not alert again if an open tab has already shown a notification for this message.
  const renotify = !seq || !shown.some(({ data }) => data?.seq === seq && data.cause === cause);
  return self.registration.showNotification(title, {
    body,
    tag,
    renotify,
    icon: "icon-192.png",
    data: { conv, seq, thread, cause },
  });
}

self.addEventListener("push", event => event.waitUntil(takePush(event.data.json())));

/**
 * Claim tabs that were opened before this worker. An unclaimed tab can be focused but not navigated, and after `focus`
 * the browser no longer allows opening a new window instead.
 */
self.addEventListener("activate", event => {
  event.waitUntil(self.clients.claim());
});

/** Opens the conversation or thread at its first unread message, in an existing tab if there is one. */
async function show({ conv, thread }) {
  const address = conv ? `./#/c/${encodeURIComponent(conv)}${thread ? `/thread/${thread}` : ""}` : "./";
  const pages = await self.clients.matchAll({ type: "window", includeUncontrolled: true });
  const page = pages.find(({ frameType }) => frameType !== "nested");
  if (!page) return self.clients.openWindow(address);
  await page.focus();
  return page.navigate(address).catch(() => self.clients.openWindow(address));
}

/**
 * Resubscribes after the browser has expired the push subscription. The worker has no token, so the next page load
 * registers the new subscription with the server. Some browsers do not provide `oldSubscription`.
 */
async function subscribeAnew({ oldSubscription, newSubscription }) {
  if (newSubscription) return;
  const key = oldSubscription?.options?.applicationServerKey ?? (await (await fetch("api/v1/push/key")).json()).key;
  await self.registration.pushManager.subscribe({ userVisibleOnly: true, applicationServerKey: key });
}

self.addEventListener("pushsubscriptionchange", event => {
  event.waitUntil(subscribeAnew(event));
});

self.addEventListener("notificationclick", event => {
  event.notification.close();
  if (event.notification.data?.conv || ["redacted", "login_required"].includes(event.notification.tag))
    event.waitUntil(show(event.notification.data));
});
