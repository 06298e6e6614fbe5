// The part of the service worker that updates the installed app's unread badge on a push. alerts/app_badge.js stores the
// other conversations' counts.

async function updateBadge({ conv, unread = 0, badge = unread }) {
  if (!conv || !self.navigator.setAppBadge) return;
  const cache = await caches.open("caucus.badge");
  const counts = { ...(await (await cache.match("badge"))?.json()), [conv]: badge };
  await cache.put("badge", new Response(JSON.stringify(counts)));
  await self.navigator.setAppBadge(Object.values(counts).reduce((sum, count) => sum + count, 0));
  for (const page of await self.clients.matchAll()) page.postMessage("badge");
}

/** Updates run in sequence, because a device that reconnects receives several pushes at once. */
let badgeUpdated = Promise.resolve();

self.addEventListener("push", event => {
  // Ignore errors, because the notification does not depend on the badge.
  badgeUpdated = badgeUpdated.then(() => updateBadge(event.data.json())).catch(() => {});
  event.waitUntil(badgeUpdated);
});
