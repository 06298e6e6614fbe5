// Applies the host page's theme, colours and font to the embedded chat.

const BLACK = [0, 0, 0];
const WHITE = [255, 255, 255];
/** The backgrounds in css/base.css that give accent-coloured text the lowest contrast. */
const LIGHT_GROUND = [238, 240, 245];
const DARK_GROUND = [31, 37, 49];
/** The WCAG minimum contrast ratio for text. */
const CONTRAST_MIN = 4.5;
/** Embed option -> the CSS variable in css/base.css that it sets directly. */
const VARIABLES = { background: "--canvas", panel: "--panel", text: "--text", font: "--font" };

const mix = (from, to, share) => from.map((value, i) => Math.round(value + (to[i] - value) * share));
const toCss = colour => `rgb(${colour.join(" ")})`;

/**
 * Works like the CSS function of the same name, which older browsers lack. In css/base.css, the active theme's variable
 * is unset, so its fallback applies. The other theme's variable is empty.
 */
export const lightDark = (light, dark) => `var(--if-light,${light}) var(--if-dark,${dark})`;

function luminanceOf(colour) {
  const [red, green, blue] = colour
    .map(value => value / 255)
    .map(value => (value <= 0.04045 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4));
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
}

function contrastOf(one, other) {
  const ratio = (luminanceOf(one) + 0.05) / (luminanceOf(other) + 0.05);
  return Math.max(ratio, 1 / ratio);
}

/** Blends the accent colour towards `ink` (black or white) until it has enough contrast on the background `ground`. */
function shadesOf(accent, ground, ink) {
  const soft = mix(ground, accent, 0.1);
  let text = accent;
  while ([soft, ground].some(back => contrastOf(text, back) < CONTRAST_MIN)) text = mix(text, ink, 0.05);
  return { text, deep: mix(text, ink, 0.2), soft };
}

/** Parses any CSS colour to [red, green, blue], or null. `color-mix` makes the computed value `color(srgb ...)`. */
function channelsOf(colour) {
  const { style } = document.documentElement;
  style.accentColor = "";
  style.accentColor = `color-mix(in srgb, ${colour}, ${colour})`;
  const channels = /^color\(srgb (\S+) (\S+) ([^\s)]+)/.exec(getComputedStyle(document.documentElement).accentColor);
  return channels && channels.slice(1).map(share => Math.round(255 * Math.min(1, Math.max(0, parseFloat(share) || 0))));
}

/** Derives the CSS variables from an accent colour. The user's own message bubbles use that colour unmodified. */
function paletteOf(accent) {
  const light = shadesOf(accent, LIGHT_GROUND, BLACK);
  const dark = shadesOf(accent, DARK_GROUND, WHITE);
  const shade = name => lightDark(toCss(light[name]), toCss(dark[name]));
  const [ink, opposite] = contrastOf(accent, WHITE) >= CONTRAST_MIN ? [WHITE, BLACK] : [BLACK, WHITE];
  return {
    "--accent": shade("text"),
    "--accent-deep": shade("deep"),
    "--accent-soft": shade("soft"),
    "--own": toCss(accent),
    "--own-text": toCss(ink),
    "--own-soft": toCss(ink),
    "--own-shade": toCss(opposite),
    "--own-read": ink === WHITE ? "" : "#0b2fd0",
  };
}

/** `theme` is "light" or "dark", and `accent` a CSS colour. Any other value
 * means the default: the device's theme, and Caucus' own colour. */
export function applyTheme(options) {
  const { style, dataset } = document.documentElement;
  dataset.theme = options.theme ?? "";
  const accent = channelsOf(options.accent);
  for (const [name, value] of Object.entries(paletteOf(accent ?? BLACK))) style.setProperty(name, accent ? value : "");
  for (const [option, name] of Object.entries(VARIABLES)) {
    const value = options[option] ?? "";
    // A colour that this browser cannot parse would make the background transparent.
    style.setProperty(name, option === "font" || CSS.supports("background", value) ? value : "");
  }
}
