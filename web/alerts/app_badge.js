// Shows the unread count on the installed app's icon (Badging API). A push describes only one conversation, so the page
// also stores each conversation's count in Cache Storage, where badge_worker.js updates it.

import { BASE } from "../base_url.js";

let waiting = null; // the counts to store next
let stored = Promise.resolve();

/** Ignores errors: browsers reject the badge if the app is not installed, or may not show notifications. */
function publish(counts) {
  if (!navigator.setAppBadge) return;
  const total = Object.values(counts).reduce((sum, count) => sum + count, 0);
  navigator.setAppBadge(total).catch(() => {}); // 0 clears the badge
  if (!waiting) stored = stored.then(storeCounts).catch(() => {});
  waiting = counts;
}

async function storeCounts() {
  const response = new Response(JSON.stringify(waiting));
  waiting = null;
  await (await caches.open("caucus.badge")).put(`${BASE}/badge`, response);
}

export function clearAppBadge() {
  publish({});
}

/** Keeps the badge equal to the unread count in the tab's title, until `signal` aborts. */
export function followAppBadge(store, signal) {
  let published = null;
  function update() {
    if (signal.aborted) return;
    const counts = [...store.client.conversations.values()]
      .map(one => [one.conv, store.badgeOf(one)])
      .filter(([, count]) => count > 0);
    if (published === String(counts)) return;
    published = String(counts);
    publish(Object.fromEntries(counts));
  }
  /** Overwrites the service worker's counts, because a push can arrive after its message was read. */
  function correct() {
    if (store.client.state !== "online") return;
    published = null;
    update();
  }
  store.on("change", update);
  store.client.on("ready", correct);
  navigator.serviceWorker?.addEventListener("message", ({ data }) => data === "badge" && correct(), { signal });
}
