// Turns a `User-Agent` into a short label. Pattern order matters: most browsers also claim to be other browsers.

import { t } from "../i18n/i18n.js";
import { beginningOf } from "../ui/format.js";

const BROWSERS = [
  ["Edge", /Edg(A|iOS)?\//],
  ["Opera", /OPR\//],
  ["Samsung Internet", /SamsungBrowser\//],
  ["Firefox", /Firefox\/|FxiOS\//],
  ["Chrome", /Chrome\/|CriOS\//],
  ["Safari", /Safari\//],
];
const SYSTEMS = ["Android", "iPhone", "iPad", "Windows", "Mac", "CrOS", "Linux"];
const NAME_LENGTH_MAX = 50;

/** Returns, for example, "Firefox on Linux". An unrecognised user agent is shown as it is, truncated. */
export function agentText(agent = "") {
  const browser = BROWSERS.find(([, pattern]) => pattern.test(agent))?.[0];
  const system = SYSTEMS.find(name => agent.includes(name))?.replace("CrOS", "ChromeOS");
  return browser && system
    ? t("{browser} on {system}", { browser, system })
    : beginningOf(agent, NAME_LENGTH_MAX) || t("Unknown device");
}
