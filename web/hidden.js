// Hides controls for commands that the server does not support, as with `caucus-redis`.

/** command -> CSS selector of the controls that depend on it. */
const NEEDED = {
  "conv.notify": ".chat-head .level",
  "conv.move": ".row-options, .list-filter[value=archive]",
  "msg.react": ".message-actions",
  "conv.join": "label:has(#new-open), form:has(#join-link)",
  "conv.leave": ".group-dialog .leave",
  "contact.add": ".sidebar-head button:has(.icon-contacts)",
};

let sheet;

/** `commands` lists the supported commands, or is undefined if all are supported. */
export function hideUseless(commands) {
  if (!sheet) document.adoptedStyleSheets.push((sheet = new CSSStyleSheet()));
  sheet.replaceSync("");
  for (const [command, elements] of Object.entries(NEEDED))
    if (commands && !commands.includes(command)) sheet.insertRule(`${elements} { display: none !important }`);
}
