// The setup link that a new node prints.
import { until } from "./wait.mjs";

/// The codes of all links that the node has printed so far.
export const setupCodes = node => [...node.said.matchAll(/msg=setup link=\S+\/#setup=(\S+)/g)].map(([, code]) => code);

export const setupCode = node => until("the setup link", () => setupCodes(node).at(-1));
