// The service worker. It shows the node's pushes
// as notifications, and a click opens the conversation. It is a classic script,
// because not every browser allows modules here. Addresses are relative to it.
// The bundler defines the functions of i18n/worker.js.

function wordsOf({ type, kind, title, from: id, from_name: from = id, unread, text }) {
  if (type === "test") return { title: "Caucus", body: t("Notifications work on this device.") };
  const count = tn("{count} new message", "{count} new messages", unread || 1);
  if (kind !== "group") return { title: from, body: text || count };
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

/** A conversation has one notification: a new one replaces the old one. */
async function takePush(push) {
  const { conv, seq, thread, cause, type } = push;
  const tag = conv ?? type;
  const shown = await self.registration.getNotifications({ tag });
  if (type === "clear") return shown.forEach(notification => notification.close());
  await followPageLanguage();
  const { title, body } = wordsOf(push);
  // An open page may have announced this message already.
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

/** Pages that were open before the worker belong to it only after this. It can
 * focus other pages, but not lead them to a conversation, and after `focus` the
 * browser allows no new window. */
self.addEventListener("activate", event => {
  event.waitUntil(self.clients.claim());
});

/** A conversation or a thread opens at its first unread message. */
async function show({ conv, thread }) {
  const address = `./#/c/${encodeURIComponent(conv)}${thread ? `/thread/${thread}` : ""}`;
  const pages = await self.clients.matchAll({ type: "window", includeUncontrolled: true });
  const page = pages.find(({ frameType }) => frameType !== "nested");
  if (!page) return self.clients.openWindow(address);
  await page.focus();
  return page.navigate(address).catch(() => self.clients.openWindow(address));
}

/** Subscribes again when the browser has ended a subscription. The next page
 * tells the node, because a worker has no token. Some browsers do not say what
 * the old subscription was. */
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
  if (event.notification.data?.conv) event.waitUntil(show(event.notification.data));
});
