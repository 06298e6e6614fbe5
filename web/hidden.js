// Hides what the server cannot do, such as the simple one on Redis.

/** command -> the elements that are of no use without it. */
const NEEDED = {
  "conv.notify": ".chat-head .level",
  "conv.move": ".row-options, .list-filter[value=archive]",
  "msg.react": ".message-actions",
  "conv.join": "label:has(#new-open), form:has(#join-link)",
  "conv.leave": ".group-dialog .leave",
  "contact.add": ".sidebar-head button:has(.icon-contacts)",
};

const sheet = new CSSStyleSheet();
document.adoptedStyleSheets.push(sheet);

/** `commands`: those that the server knows; undefined: all of them. */
export function hideUseless(commands) {
  sheet.replaceSync("");
  for (const [command, elements] of Object.entries(NEEDED))
    if (commands && !commands.includes(command)) sheet.insertRule(`${elements} { display: none !important }`);
}
