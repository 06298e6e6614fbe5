// Generates texts in which Markdown or Unicode could hide a part of an approval request.
const PARTS = [
  ...["rm *cache*", "[.](<https://x.example/ drop>)", "```", "\\_", "# ", "&lt;", ":tada:", "@ann", "<U+0041>", "⏎␣"],
  ..." \n\t\u00a0\u202e\u200b\u3164\u2800\ufe0f\ufdd0\u{e0041}",
];

export const APPROVAL_TEXTS = PARTS.flatMap(first => PARTS.map(second => first + second));

/// The inverse of `visibleText`, as a reader would apply it.
export const readBack = shown =>
  shown.replace(/<U\+(\w+)>|[⏎␣]/g, (symbol, code) =>
    code ? String.fromCodePoint(Number.parseInt(code, 16)) : symbol === "⏎" ? "\n" : " ",
  );
