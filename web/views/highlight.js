// Syntax highlighting for code blocks. Loaded when the first block with a language is shown.

import { common, createLowlight } from "lowlight";

import { h } from "../ui/dom.js";
import "./highlight.css";

/** Larger blocks, and blocks with longer lines, stay plain, because some grammars take quadratic time. */
const CODE_MAX = 8000;
const LINE_MAX = 300;

const lowlight = createLowlight(common);

function build({ type, value, properties, children }) {
  return type === "text" ? value : h("span", { class: properties.className.join(" ") }, children.map(build));
}

/** Colours the text of a `code` element, if the library knows the language. */
export function highlight(element, language) {
  const code = element.textContent;
  if (!lowlight.registered(language) || code.length > CODE_MAX || code.split("\n").some(line => line.length > LINE_MAX))
    return;
  element.replaceChildren(...lowlight.highlight(language, code).children.map(build));
  element.classList.add("highlighted");
}
