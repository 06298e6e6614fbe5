// A Rollup plugin that lets a lazily loaded module import its own CSS: `import "./poll.css"`. It uses a
// constructed style sheet, because the Content Security Policy forbids `style` elements.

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
