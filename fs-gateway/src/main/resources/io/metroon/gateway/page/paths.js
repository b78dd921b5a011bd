// The page keeps a path as a URL has it: percent-encoded, so that it may hold any bytes, and without a slash at its end. The root is "".
import { tags } from "./dom.js";

const { a, bdi, nav, span } = tags;

/** @param {string} text */
export const inUrl = (text) => text.split("/").map(encodeURIComponent).join("/");

/**
 * The path in a member of an answer, which has either text or percent-encoded bytes.
 * @param {Record<string, any>} answer
 * @returns {string}
 */
export const pathIn = (answer, member = "path") => answer[`${member}Bytes`] ?? inUrl(answer[member]).replace(/\/$/, "");

/** @param {string} name */
function decodeName(name) {
  try {
    return decodeURIComponent(name);
  } catch {
    return name;
  }
}

/**
 * A path to show. Names that are not UTF-8 stay percent-encoded.
 * @param {string} path
 */
export const textOf = (path) => path.split("/").map(decodeName).join("/") || "/";

/** @param {string} path */
export const lastName = (path) => decodeName(path.slice(path.lastIndexOf("/") + 1));

/** @param {string} path */
export const isInSnapshot = (path) => path.includes("/.snapshot/");

/**
 * The path outside of snapshots.
 * @param {string} path
 */
export const livePath = (path) => path.replace(/\/\.snapshot(\/[^/]+|$)/, "");

/**
 * Links to a directory and to those above it.
 * @param {{tab: string, path: string}} props
 */
export function Trail({ tab, path }) {
  const names = path.split("/").slice(1);
  const up = names.map((name, i) => a({ href: `#/${tab}/${names.slice(0, i + 1).join("/")}` }, bdi(null, decodeName(name))));
  return nav({ class: "trail", "aria-label": "Path" }, span(null, a({ href: `#/${tab}` }, "/"), up.flatMap((link, i) => (i === 0 ? [link] : [" / ", link]))));
}
