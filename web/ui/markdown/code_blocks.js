// Extracts fenced code blocks as chat users type them, with the backticks anywhere in a line. CommonMark would treat
// the first line as a language tag and miss the closing fence.

/** The placeholder for an extracted code block. It is a Unicode noncharacter, reserved for internal use. */
export const BLOCK_MARK = "\ufdd0";

/** Recognised language tags. Any other first line is kept as code. "make" is omitted because it is also a command. */
const LANGUAGES = new Set(
  `apache asm astro bash bat batch bicep c c# c++ cc cjs clj clojure cmake cmd coffeescript conf console cpp cs
  csharp css csv cuda cxx dart diff docker dockerfile dotenv elixir elm erlang ex exs f# fish fortran fs fsharp
  gherkin glsl go golang gql gradle graphql groovy handlebars haskell hcl hpp hs html http ini java javascript
  jinja jinja2 jl js json json5 jsonc jsonl jsx julia kotlin kt kts latex lisp lua makefile markdown matlab md
  mdx mermaid mjs mts mysql nasm nginx nim nix objc objective-c objectivec ocaml pascal patch perl pgsql php pl
  plain plaintext plantuml plpgsql plsql postgres postgresql powershell prisma prolog promql properties proto
  protobuf ps1 pwsh py python python3 r rb regex rs rst ruby rust sass scala scheme scss sh shell shell-session
  solidity sql sqlite svelte svg swift tcl terraform tex text tf tfvars toml ts tsql tsv tsx txt typescript vb
  vba verilog vhdl vim vue wasm xml xslt yaml yml zig zsh`.split(/\s+/),
);

/** Matches an opening fence. Also matches inline code, so that a fence inside it is skipped. */
const OPENING = /(?<!`)(?:(`{3,})|(``?)(?!`).*?(?<!`)\2(?!`))/g;
/** Matches a closing fence. Also matches quoted backticks, so that a string literal does not end the block. */
const CLOSING = /(["'])`+\1|(`{3,})/g;
/** Matches the indentation and the blockquote and list markers at the start of a line. */
export const MARGIN = /^(?:[ >]|[-+*] |\d{1,9}[.)] )*/;

/** The next fence from `start` on with at least `length` backticks, or null. */
function findClosing(text, start, length) {
  CLOSING.lastIndex = start;
  for (let match; (match = CLOSING.exec(text)); ) if (match[2]?.length >= length) return match;
  return null;
}

function isHeader(line) {
  return line.trim() === "" || LANGUAGES.has(line.trim().toLowerCase());
}

/** Strips a block's language tag and margin. `typed` is the text between the fences, and `before` precedes it. */
export function readCode(typed, before) {
  const [first, ...lines] = typed.split("\n");
  const margin = MARGIN.exec(before.slice(before.lastIndexOf("\n") + 1))[0].replace(/[^>]/g, " ");
  const emptyLine = margin.trimEnd();
  const hasMargin = lines.every(line => line.startsWith(margin) || line === emptyLine);
  const rest = hasMargin ? lines.map(line => line.slice(margin.length)) : lines;
  if (rest.at(-1)?.trim() === "") rest.pop();
  return (isHeader(first) && rest.length > 0 ? rest : [first, ...rest]).join("\n");
}

/** Yields each code block's range including its fences, and the text between them, which begins at `start`. */
function* findBlocks(text) {
  OPENING.lastIndex = 0;
  for (let match; (match = OPENING.exec(text)); ) {
    const { 1: fence, index: from } = match;
    if (!fence) continue;
    const start = from + fence.length;
    const closing = findClosing(text, start, fence.length);
    const to = (OPENING.lastIndex = closing ? closing.index + closing[0].length : text.length);
    yield { from, to, start, typed: text.slice(start, closing?.index), isClosed: closing !== null };
  }
}

/** Returns the code block, closed or not, whose content contains the caret. */
export function codeBlockAt(text, caret) {
  return [...findBlocks(text)].find(({ start, typed }) => start <= caret && caret <= start + typed.length);
}

/** Returns {prose, blocks}: the text with each code block replaced by BLOCK_MARK, and each block as {code, language}. */
export function takeCodeBlocks(text) {
  const blocks = [];
  let prose = "";
  let end = 0;
  for (const { from, to, typed, isClosed } of findBlocks(text)) {
    // A streaming message has no closing fence yet. Accept that if the opening line is a regular fence.
    if (!isClosed && !(typed.includes("\n") && isHeader(typed.split("\n", 1)[0]))) break;
    const before = text.slice(end, from);
    const code = readCode(typed, before);
    end = to;
    prose += before + (code.trim() ? BLOCK_MARK : text.slice(from, to));
    const [header] = typed.split("\n", 1);
    const language = isHeader(header) && typed.includes("\n") ? header.trim().toLowerCase() : "";
    if (code.trim()) blocks.push({ code, language });
  }
  return { prose: prose + text.slice(end), blocks };
}
