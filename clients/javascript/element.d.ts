// Types of element.js. In a browser, importing it defines <caucus-chat>.

export interface CaucusChatAttributes {
  /** The address of Caucus, such as "https://chat.example". */
  server: string;
  /** Who is logged in at your page. Without it, the element logs out. It only tells the
   * element when to start again: the token decides whose chat it shows. */
  user: string | null | undefined;
  /** The one conversation to show. Without it, the element shows the inbox. */
  conv?: string;
  /** By default, that of the nearest element with `lang`. */
  lang?: string;
  /** The frame's name for screen readers. By default "Chat". */
  label?: string;
}

export class CaucusChatElement extends HTMLElement {
  /** Called for the first token, before a token expires, and again after a failure.
   * A Response must have the token as its text. */
  getToken?: (user: string) => string | Response | Promise<string | Response>;
}

declare global {
  interface HTMLElementTagNameMap {
    "caucus-chat": CaucusChatElement;
  }
  interface GlobalEventHandlersEventMap {
    /** The unread messages of a <caucus-chat>: of its conversation, or of its inbox. */
    unread: CustomEvent<{ count: number }>;
  }
}
