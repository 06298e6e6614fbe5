// The service worker. While no page is open it shows the node's pushes
// as notifications, and a click opens the conversation. It is a classic script,
// because not every browser allows modules here. Addresses are relative to it.

function wordsOf({ kind, title, from: id, from_name: from = id, unread }) {
  const count = unread === 1 ? "1 new message" : `${unread} new messages`;
  return kind === "group"
    ? { title: title || "Group",
        body: from ? `${count}, the last one from ${from}` : count }
    : { title: from, body: count };
}

self.addEventListener("push", event => {
  const push = event.data.json();
  const { title, body } = wordsOf(push);
  // One notification per conversation: a new one replaces the old one.
  event.waitUntil(self.registration.showNotification(title, {
    body, tag: push.conv, icon: "icon-192.png", data: { conv: push.conv } }));
});

/** Pages that were open before the worker belong to it only after this. It can
 * focus other pages, but not lead them to a conversation, and after `focus` the
 * browser allows no new window. */
self.addEventListener("activate", event => {
  event.waitUntil(self.clients.claim());
});

async function show(conv) {
  const address = `./#/c/${encodeURIComponent(conv)}`;
  const [page] = await self.clients.matchAll({ type: "window",
                                               includeUncontrolled: true });
  if (!page)
    return self.clients.openWindow(address);
  await page.focus();
  return page.navigate(address).catch(() => self.clients.openWindow(address));
}

/** Subscribes again when the browser has ended a subscription. The next page
 * tells the node, because a worker has no token. Some browsers do not say what
 * the old subscription was. */
async function subscribeAnew({ oldSubscription, newSubscription }) {
  if (newSubscription)
    return;
  const key = oldSubscription?.options?.applicationServerKey
    ?? (await (await fetch("api/v1/push/key")).json()).key;
  await self.registration.pushManager.subscribe(
    { userVisibleOnly: true, applicationServerKey: key });
}

self.addEventListener("pushsubscriptionchange", event => {
  event.waitUntil(subscribeAnew(event));
});

self.addEventListener("notificationclick", event => {
  event.notification.close();
  event.waitUntil(show(event.notification.data.conv));
});
