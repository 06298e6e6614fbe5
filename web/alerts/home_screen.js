// Explains how to install the web client on an iPhone or iPad, where only an installed app can show notifications.

import { t } from "../i18n/i18n.js";
import { showDialog, textButton } from "../ui/dialog.js";
import { h } from "../ui/dom.js";
import { serverName } from "../ui/logo.js";
import "./home_screen.css";

export function showHomeScreenSteps({ hello }) {
  const steps = [
    t("Tap “Share” in your browser's toolbar or menu."),
    t("Tap “Add to Home Screen”."),
    t("Open {name} from your Home Screen, and log in.", { name: serverName(hello) }),
    t("Turn on notifications in the app's settings."),
  ];
  const dialog = showDialog(
    t("Add to Home Screen"),
    h(
      "div",
      { class: "home-screen" },
      h("p", {}, t("On iPhone and iPad, notifications work only in apps on the Home Screen.")),
      h(
        "ol",
        {},
        steps.map(step => h("li", {}, step)),
      ),
      textButton(t("Got it"), () => dialog.close(), "primary"),
    ),
  );
}
