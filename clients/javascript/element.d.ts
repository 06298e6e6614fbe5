// Type declarations for element.js. Importing that module in a browser registers <caucus-chat>.

import type { CaucusError } from "./types.js";

/** The `detail` of the element's `error` event. */
export type CaucusChatError = Pick<CaucusError, "code" | "message">;

export interface CaucusChatAttributes {
  /** The Caucus server's URL, such as "https://chat.example". */
  server: string;
  /**
   * The user who is logged in to your site. Changing it reloads the chat, and removing it logs out. It is not used for
   * authentication: the token determines whose chat is shown.
   */
  user: string | null | undefined;
  /** Shows only this conversation. If omitted, the element shows the user's inbox. */
  conv?: string;
  /** The UI language. Defaults to the `lang` of the nearest ancestor. */
  lang?: string;
  /** The iframe's accessible name. Defaults to "Chat". */
  label?: string;
}

type ErrorListenerMethod = (
  type: "error",
  listener: (event: CustomEvent<CaucusChatError>) => void,
  options?: boolean | AddEventListenerOptions,
) => void;

export class CaucusChatElement extends HTMLElement {
  /**
   * Provides the user's token, as a string or as the body of a Response. Called at startup, before a token expires, and
   * again after a failure.
   */
  getToken?: (user: string) => string | Response | Promise<string | Response>;
  addEventListener: ErrorListenerMethod & HTMLElement["addEventListener"];
  removeEventListener: ErrorListenerMethod & HTMLElement["removeEventListener"];
}

declare global {
  interface HTMLElementTagNameMap {
    "caucus-chat": CaucusChatElement;
  }
  interface GlobalEventHandlersEventMap {
    /** Fired by <caucus-chat> with the unread count of its conversation, or of the whole inbox. */
    unread: CustomEvent<{ count: number }>;
  }
}
