// Lets a module that comes with `import()` bring its own CSS: `import "./poll.css"`.
// The content policy forbids a `style` element, but not a constructed style sheet.

import { transform } from "esbuild";

export const lazyStyles = {
  name: "lazy-styles",
  async transform(css, id) {
    if (!id.endsWith(".css")) return null;
    const { code } = await transform(css, { loader: "css", minify: true, charset: "utf8" });
    return `const sheet = new CSSStyleSheet();
            sheet.replaceSync(${JSON.stringify(code)});
            document.adoptedStyleSheets.push(sheet);`;
  },
};
