// Minifies CSS, and rewrites the recent syntax without which an older browser would show an unreadable page.

import { transform } from "esbuild";

import { BASELINE } from "../browser/baseline.js";
import { lightDark } from "../ui/theme.js";

/** esbuild flattens nested rules and adds vendor prefixes for these browsers. */
const TARGET = Object.entries({ ...BASELINE, iOS: BASELINE.Safari }).map(entry => entry.join("").toLowerCase());
/** A function argument, with at most two levels of parentheses. */
const ARGUMENT = /((?:[^(),]|\((?:[^()]|\([^()]*\))*\))+)/.source;
const LIGHT_DARK = new RegExp(`light-dark\\(${ARGUMENT},${ARGUMENT}\\)`, "g");

/** The rewritten values use variables that css/base.css defines. */
export async function compileStyles(css) {
  const lowered = css.replace(LIGHT_DARK, (_, light, dark) => lightDark(light, dark));
  const { code } = await transform(lowered, { loader: "css", minify: true, charset: "utf8", target: TARGET });
  if (code.includes("light-dark(")) throw new Error("a light-dark() value is nested too deeply; use a variable");
  return code;
}
