// Reads the setup link, which a new node logs so that the first operator account can be created.
import { until } from "./wait.mjs";

/// The secret codes of all setup links that the node has printed so far.
export const setupCodes = node => [...node.said.matchAll(/msg=setup link=\S+\/#setup=(\S+)/g)].map(([, code]) => code);

export const setupCode = node => until("the setup link", () => setupCodes(node).at(-1));
