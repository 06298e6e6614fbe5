// Loads the invite dialog on first use.

export function showInvites(store, group) {
  store.attempt(async () => {
    (await import("./invites.js")).showInvites(store, group);
  });
}
