// Notification settings, both for this browser and for the whole account.

import { levels } from "../alerts/level_menu.js";
import { keepDrawn } from "../files/linked.js";
import { t, tc } from "../i18n/i18n.js";
import { field, problemLine, textButton } from "../ui/dialog.js";
import { h } from "../ui/dom.js";
import { endTimeOf } from "../ui/format.js";

const MINUTE_MS = 60_000;
const NIGHT = { from: 22 * 60, to: 7 * 60 };

const checkbox = attributes => h("input", { type: "checkbox", ...attributes });
const checkRow = (input, label) => h("label", { class: "check-row" }, input, label);

export function deviceSettings(store, alerts) {
  const isOn = checkbox({ onChange: () => alerts.toggle().then(draw) });
  const sound = checkbox({ ".checked": alerts.hasSound, onChange: () => alerts.toggleSound() });
  const test = textButton(t("Send a test"), () => alerts.sendTest());
  async function draw() {
    isOn.checked = await alerts.isSwitchedOn();
    test.disabled = !isOn.checked;
  }
  draw();
  return h(
    "div",
    { class: "settings-fields" },
    store.client.knows("push.register") &&
      h("div", { class: "settings-line" }, checkRow(isOn, t("Notifications")), test),
    checkRow(sound, t("Sound")),
  );
}

/** Builds the inputs for quiet hours: start, end and time zone. Returns {element, read}. */
function quietHoursFields(hours) {
  const ownZone = Intl.DateTimeFormat().resolvedOptions().timeZone;
  const chosen = hours.time_zone ?? ownZone;
  const [from, to] = [hours.from, hours.to].map(minute =>
    h("input", { type: "time", ".valueAsNumber": minute * MINUTE_MS }),
  );
  const zone = h(
    "select",
    {},
    [...new Set([chosen, ownZone, ...Intl.supportedValuesOf("timeZone")])].map(value =>
      h("option", { value }, value.replaceAll("_", " ")),
    ),
  );
  function read() {
    if (!from.value || !to.value || from.value === to.value)
      throw new Error(t("Quiet hours must start and end at different times."));
    return { from: from.valueAsNumber / MINUTE_MS, to: to.valueAsNumber / MINUTE_MS, time_zone: zone.value };
  }
  return {
    read,
    element: h(
      "div",
      { class: "field-row" },
      field(t("Time zone"), zone),
      field(tc("time", "From"), from),
      field(t("Until"), to),
    ),
  };
}

/** Returns a select for the default level of groups, which follows changes from other devices while it is displayed. */
function groupLevelSelect(client, level) {
  const select = h(
    "select",
    {},
    Object.entries(levels()).map(([value, { label }]) => h("option", { value }, label)),
  );
  select.value = level;
  const off = client.on("notifications.changed", ({ group_level }) => {
    select.value = group_level;
    if (!select.isConnected) off();
  });
  return select;
}

/** Shows the end of the current pause, if there is one. */
function pauseLine(store, pause, problem) {
  const end = new Text();
  const resume = textButton(t("Resume notifications"), () => problem.attempt(() => pause.save(0)));
  const line = h("div", { class: "settings-line" }, h("span", {}, end), resume);
  return keepDrawn(line, store, () => {
    const { until } = pause;
    if (!until && resume.matches(":focus")) line.parentNode.querySelector("select")?.focus();
    line.hidden = !until;
    if (until) end.data = t("Paused until {time}", { time: endTimeOf(until, store.client.nodeTime()) });
  });
}

export function sharedSettings(store, alerts) {
  const { client } = store;
  const problem = problemLine();
  const paused = pauseLine(store, alerts.pause, problem);
  const element = h("div", { class: "settings-fields" }, paused, problem.element);
  problem.attempt(async () => {
    if (client.state !== "online") throw new Error(t("These settings are not available offline."));
    const { quiet_hours, hide_text, group_level = "all", paused_until } = await client.notifications();
    alerts.pause.take(paused_until);
    const level = groupLevelSelect(client, group_level);
    const showsText = checkbox({ ".checked": !hide_text });
    const isQuiet = checkbox({ ".checked": Boolean(quiet_hours) });
    const hours = quietHoursFields(quiet_hours ?? NIGHT);
    hours.element.hidden = !isQuiet.checked;
    paused.after(
      field(
        t("Default for groups"),
        level,
        t("Use the bell in a group to override this. Direct messages are not affected."),
      ),
      checkRow(showsText, t("Show message previews")),
      checkRow(isQuiet, t("Quiet hours")),
      hours.element,
      h("p", { class: "hint" }, t("Notifications are paused during quiet hours and “Do not disturb”.")),
    );
    const controls = [...element.querySelectorAll("input, select")].filter(control => control !== level);
    const readControls = () => controls.map(({ checked, value }) => ({ checked, value }));
    let saved = readControls();
    function revert(error) {
      controls.forEach((control, i) => Object.assign(control, saved[i]));
      level.value = client.hello.group_level ?? "all";
      hours.element.hidden = !isQuiet.checked;
      throw error;
    }
    element.addEventListener("change", ({ target }) =>
      problem.attempt(async () => {
        hours.element.hidden = !isQuiet.checked;
        const wanted = readControls();
        // The level also differs if it was chosen while the quiet hours were invalid.
        const hasNewLevel = target === level || level.value !== (client.hello.group_level ?? "all");
        const save = quiet =>
          client.request("notifications.set", {
            hide_text: !showsText.checked,
            ...(hasNewLevel && { group_level: level.value }),
            ...quiet,
          });
        if (isQuiet.checked) await save({ quiet_hours: hours.read() }).catch(revert);
        // A node of release 1.2 rejects the flag, and turns omitted quiet hours off. `hello` cannot tell which applies,
        // because an upgrade can finish while the connection is open.
        else
          await save({ clear_quiet_hours: true })
            .catch(error => (error.code === "bad_request" ? save() : Promise.reject(error)))
            .catch(revert);
        saved = wanted;
        alerts.forgetSettings();
      }),
    );
  });
  return element;
}
