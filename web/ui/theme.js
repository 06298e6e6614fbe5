// Gives a frame the theme and the accent colour of the page around it.

const BLACK = [0, 0, 0];
const WHITE = [255, 255, 255];
/** The backgrounds on which accented text is hardest to read (css/base.css). */
const LIGHT_GROUND = [238, 240, 245];
const DARK_GROUND = [31, 37, 49];
/** What WCAG asks of text. */
const CONTRAST_MIN = 4.5;

const mix = (from, to, share) =>
  from.map((value, i) => Math.round(value + (to[i] - value) * share));
const toCss = colour => `rgb(${colour.join(" ")})`;

function luminanceOf(colour) {
  const [red, green, blue] = colour.map(value => value / 255).map(value =>
    value <= 0.04045 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4);
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
}

function contrastOf(one, other) {
  const ratio = (luminanceOf(one) + 0.05) / (luminanceOf(other) + 0.05);
  return Math.max(ratio, 1 / ratio);
}

/** Moves the accent towards `ink` until it is readable as text on `ground`. */
function shadesOf(accent, ground, ink) {
  const soft = mix(ground, accent, 0.1);
  let text = accent;
  while ([soft, ground].some(back => contrastOf(text, back) < CONTRAST_MIN))
    text = mix(text, ink, 0.05);
  return { text, deep: mix(text, ink, 0.2), soft };
}

/** The CSS variables for `#rrggbb`. Own bubbles get exactly this colour. */
function paletteOf(hex) {
  const accent = hex.match(/\w\w/g).map(pair => parseInt(pair, 16));
  const light = shadesOf(accent, LIGHT_GROUND, BLACK);
  const dark = shadesOf(accent, DARK_GROUND, WHITE);
  const shade = name => `light-dark(${toCss(light[name])}, ${toCss(dark[name])})`;
  const [ink, opposite] = contrastOf(accent, WHITE) >= CONTRAST_MIN
    ? [WHITE, BLACK] : [BLACK, WHITE];
  return {
    "--accent": shade("text"), "--accent-deep": shade("deep"),
    "--accent-soft": shade("soft"), "--own": hex, "--own-text": toCss(ink),
    "--own-soft": toCss(ink), "--own-shade": toCss(opposite),
    "--own-read": ink === WHITE ? "" : "#0b2fd0",
  };
}

/** `theme` is "light" or "dark", and `accent` is "#rrggbb". Any other value
 * means the default: the device's theme, and Caucus' own colour. */
export function applyTheme({ theme, accent }) {
  const { style } = document.documentElement;
  style.colorScheme = ["light", "dark"].includes(theme) ? theme : "";
  const hasAccent = /^#[0-9a-f]{6}$/i.test(accent);
  for (const [name, value] of Object.entries(paletteOf(hasAccent ? accent : "#000000")))
    style.setProperty(name, hasAccent ? value : "");
}
