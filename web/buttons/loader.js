// Loads the code for buttons and polls when the page first needs it.

let loaded;
const load = () => import("./buttons.js");

/** The buttons of a message, up to date. Undefined if it has none, or while they load. */
export function buttonsOf(message, context) {
  if (message.actions && !loaded)
    load().then(
      module => {
        loaded = module;
        context.store.changed();
      },
      () => {},
    ); // the next draw tries again
  return message.actions && loaded?.drawButtons(message, context);
}

export function openPollDialog(store) {
  store.attempt(async () => (await load()).showPollDialog(store));
}
