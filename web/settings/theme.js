// The user's choice between the light, dark and system themes. It is stored per browser. The inline script in
// index.html applies it before the first paint, and css/base.css interprets `data-theme`.

import { deviceStorage } from "../browser/storage.js";
import { t } from "../i18n/i18n.js";
import { field } from "../ui/dialog.js";
import { h } from "../ui/dom.js";

const KEY = "caucus.theme";
const SELECT_ID = "theme";

/** `theme` is "light", "dark", or "" for the system theme. */
function showTheme(theme) {
  document.documentElement.dataset.theme = theme;
  for (const meta of document.querySelectorAll('meta[name="theme-color"]')) {
    const { scheme } = meta.dataset;
    meta.media = theme ? (theme === scheme ? "all" : "print") : `(prefers-color-scheme: ${scheme})`;
  }
  const select = document.getElementById(SELECT_ID);
  if (select) select.value = theme;
  dispatchEvent(new Event("themechange"));
}

const currentTheme = () => document.documentElement.dataset.theme ?? "";

/** Follows the choice in other tabs, and dispatches `themechange` on the window when the colours may have changed. */
export function followTheme() {
  const refresh = () => showTheme(currentTheme());
  refresh();
  matchMedia("(prefers-color-scheme: dark)").addEventListener("change", refresh);
  addEventListener("storage", ({ key, newValue }) => (key ?? KEY) === KEY && showTheme(newValue ?? ""));
}

function chooseTheme(theme) {
  showTheme(theme);
  deviceStorage.setItem(KEY, theme);
}

export function themeField() {
  const themes = { "": t("System default"), light: t("Light"), dark: t("Dark") };
  const select = h(
    "select",
    { id: SELECT_ID, onChange: () => chooseTheme(select.value) },
    Object.entries(themes).map(([value, label]) => h("option", { value, selected: value === currentTheme() }, label)),
  );
  return field(t("Theme"), select);
}
