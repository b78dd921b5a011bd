// Sizes as people type them, such as "10G" or "1.5 MiB". Units are powers of 1,024, as in the commands.
const PREFIXES = ["", "K", "M", "G", "T", "P"];

/**
 * The bytes that a text means; undefined for an empty one.
 * @param {string} text
 */
export function parseSize(text) {
  if (text.trim() === "") {
    return undefined;
  }
  const [, number, prefix = ""] = /^(\d+(?:\.\d+)?) *(?:([KMGTP])I?)?B?$/.exec(text.trim().toUpperCase()) ?? [];
  const size = Math.round(Number(number) * 1024 ** PREFIXES.indexOf(prefix));
  if (!Number.isSafeInteger(size)) {
    throw new Error(`"${text}" is not a size below 8P. Write it like 4096, 500M or 1.5G.`);
  }
  return size;
}

/**
 * A text that `parseSize` reads as exactly this size.
 * @param {number} size
 */
export function exactSize(size) {
  const power = PREFIXES.filter((_, i) => i > 0 && size > 0 && size % 1024 ** i === 0).length;
  return `${size / 1024 ** power}${PREFIXES[power]}`;
}
