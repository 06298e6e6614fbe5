// Converts between a setting's string value and the parts that the form edits.

/** The value that stands for an empty string or list. */
export const NONE = "none";

export const splitItems = (value, separator = ",") => (value === NONE ? [] : value.split(separator));

/** Splits "90d" into {count: 90, unit}. */
export function parseQuantity(value, units) {
  const [, count, suffix] = /^(\d*)(.*)/.exec(value);
  return { count, unit: units.find(unit => unit.suffix === suffix) };
}

/** Formats seconds or bytes in the largest unit that divides them. Returns undefined if no unit does. */
export function quantityValue(amount, units) {
  const unit = units.find(({ factor }) => amount % factor === 0);
  return unit && `${amount / unit.factor}${unit.suffix}`;
}

/** Parses `name=value,name=value`. A value can contain `=`. */
export function parseRecord(line) {
  return Object.fromEntries([...line.matchAll(/([^,=]+)=([^,]*)/g)].map(([, name, value]) => [name, value]));
}

/** Joins {value, files?} parts into one, omitting empty parts. */
export function joinParts(parts, separator = ",") {
  const values = parts.map(({ value }) => value).filter(Boolean);
  return { value: values.join(separator) || NONE, files: parts.flatMap(({ files }) => files ?? []) };
}
