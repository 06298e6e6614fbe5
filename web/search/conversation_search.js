// The dialog for searching one conversation by text, sender and date, and for browsing its files. Results are kept when
// it closes, so that the user can visit them one by one.

import { hasCodes } from "../emoji/table.js";
import { linkedImage } from "../files/linked.js";
import { fileCard } from "../files/message_files.js";
import { t, tc } from "../i18n/i18n.js";
import { UserPicker } from "../users/picker.js";
import { authorAvatar } from "../ui/avatar.js";
import { drawWhileOpen, field, showDialog, textButton, uniqueId } from "../ui/dialog.js";
import { h } from "../ui/dom.js";
import { fullTimeOf } from "../ui/format.js";
import { markedText, resultList, timeOf } from "./results.js";

/** Returns the timestamp of local midnight, `days` days after the date in `input`. Undefined if the date is invalid. */
function midnightOf(input, days = 0) {
  const date = new Date(`${input.value}T00:00`);
  return input.value && input.validity.valid ? date.setDate(date.getDate() + days) : undefined;
}

const dateInput = () => h("input", { type: "date", min: "1971-01-01", max: "2099-01-01" });

export class ConversationSearch {
  #store;
  #dialog = null;
  #conv = null;
  /** The conversation's latest seq when the dialog was last opened. */
  #head = 0;
  #showsFiles = false;
  #text = h("input", { type: "search", maxlength: 80, autocomplete: "off", dir: "auto", autofocus: true });
  #since = dateInput();
  #until = dateInput();
  #messagesButton = textButton(t("Messages"), () => this.#showFiles(false));
  #filesButton = textButton(t("Files"), () => this.#showFiles(true));
  #author;
  #results;
  #form;

  constructor(store) {
    this.#store = store;
    this.#results = resultList(store, { rowOf: message => this.#rowOf(message), input: this.#text });
    this.#author = new UserPicker(store, {
      id: uniqueId(),
      label: tc("author", "Sender"),
      authorIn: () => this.#conv,
      onChange: () => this.#draw(),
    });
    this.#form = h(
      "div",
      { class: "search-filters", onInput: () => this.#draw() },
      this.#messagesButton,
      this.#filesButton,
      field(t("Search"), this.#text),
      this.#author.element,
      field(t("From"), this.#since),
      field(t("To"), this.#until),
    );
  }

  open() {
    const one = this.#store.current;
    if (one.conv !== this.#conv || one.log.seen !== this.#head) this.#results.draw(null);
    this.#head = one.log.seen;
    if (one.conv !== this.#conv) {
      this.#conv = one.conv;
      this.#text.value = this.#since.value = this.#until.value = "";
      this.#author.clear();
    }
    this.#dialog = showDialog(
      t("Search in {title}", { title: this.#store.titleOf(one) }),
      this.#form,
      this.#results.element,
    );
    this.#dialog.classList.add("search-dialog");
    drawWhileOpen(this.#dialog, this.#store, () =>
      this.#store.current?.conv === this.#conv ? this.#author.draw() : this.#dialog.close(),
    );
  }

  #showFiles(showsFiles) {
    this.#showsFiles = showsFiles;
    this.#results.draw(null);
    this.#draw();
  }

  #draw() {
    this.#messagesButton.ariaPressed = String(!this.#showsFiles);
    this.#filesButton.ariaPressed = String(this.#showsFiles);
    const filter = {
      text: this.#text.value.trim(),
      from: this.#author.users[0],
      since: midnightOf(this.#since),
      until: midnightOf(this.#until, 1),
      has_files: this.#showsFiles,
    };
    this.#results.draw(Object.values(filter).some(Boolean) ? { conv: this.#conv, ...filter } : null);
  }

  #rowOf(message) {
    const store = this.#store;
    const { seq, ts, files, mentions = [] } = message;
    const nameOf = user => store.profiles.nameOf(user);
    const author = store.profiles.authorOf(message);
    const onClick = () => {
      this.#dialog.close();
      store.reading.goTo(seq);
    };
    const build = () =>
      h(
        "li",
        {},
        h(
          "button",
          { type: "button", class: "row result", onClick },
          authorAvatar(message, store),
          h(
            "span",
            { class: "row-main" },
            h(
              "span",
              { class: "row-top" },
              h("bdi", { class: "row-name" }, author),
              h("time", { class: "row-time", title: fullTimeOf(ts) }, timeOf(ts, store.client.nodeTime())),
            ),
            h("span", { class: "result-text" }, markedText(message, nameOf)),
          ),
        ),
        this.#showsFiles &&
          files.map(file => fileCard(file, store, file.thumbnail && linkedImage(file.thumbnail, store))),
      );
    return { build, version: [author, hasCodes(), ...mentions.map(nameOf)].join("\n") };
  }
}
