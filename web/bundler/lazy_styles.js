// A Rollup plugin that lets a lazily loaded module import its own CSS: `import "./poll.css"`. It uses a
// constructed style sheet, because the Content Security Policy forbids `style` elements.

import { compileStyles } from "./styles.js";

export const lazyStyles = {
  name: "lazy-styles",
  async transform(css, id) {
    if (!id.endsWith(".css")) return null;
    const code = await compileStyles(css);
    return `const sheet = new CSSStyleSheet();
            sheet.replaceSync(${JSON.stringify(code)});
            document.adoptedStyleSheets.push(sheet);`;
  },
};
