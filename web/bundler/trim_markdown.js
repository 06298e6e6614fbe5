// A plugin for Rollup: leaves out the libraries that markdown-it does not need with
// the settings in ui/markdown/tokens.js.

/** What takes the place of each library's import. */
const REPLACEMENTS = {
  // The rule "entity" is off. In a link's target, XML's five are enough, such as &amp;.
  entities: 'import { decodeXML as decodeHTMLStrict } from "entities";',
  // The rule "linkify" is off.
  "linkify-it": "class LinkifyIt {}",
  // We have our own normalizeLink and normalizeLinkText.
  mdurl: "const mdurl = {};",
  "punycode.js": "const punycode = {};",
};

export const trimMarkdown = {
  name: "trim-markdown",
  transform: (code, id) =>
    id.endsWith("markdown-it.mjs")
      ? code.replace(/^import .* from "(.*)";$/gm, (line, name) => REPLACEMENTS[name] ?? line)
      : null,
};
