import { h, tags, useState } from "./dom.js";
import { bytes, count } from "./format.js";
import { Table, usePages } from "./lists.js";
import { Trail, lastName, pathIn } from "./paths.js";
import { QUOTA_COLUMNS, inexact, useQuotaRows } from "./quotas.js";

/** @typedef {import("./lists.js").Json} Json */
/** @typedef {{name: string, href: string, weight: number, isRest?: boolean}} Tile */
/** @typedef {{left: number, top: number, width: number, height: number}} Box in percent of the picture */

const { a, div, h2, option, p, section, select, small, span, td, th } = tags;

/** The node lists subdirectories by name, so the largest are known only among those that were loaded. */
const DIRECTORIES_AT_FIRST = 20_000;
/** A smaller part of the whole has no tile of its own, since nobody could hit it. */
const SHARE_MIN = 0.005;
/** The picture's width by its height, as in style.css. */
const ASPECT = 3;
const COLOURS = 5;

const total = (/** @type {Tile[]} */ tiles) => tiles.reduce((sum, tile) => sum + tile.weight, 0);

/**
 * A treemap: cuts the box across its longer side, between two runs of tiles that weigh about the same.
 * @param {Tile[]} tiles
 * @param {Box} box
 * @returns {(Tile & {box: Box})[]}
 */
function layOut(tiles, box) {
  if (tiles.length <= 1) {
    return tiles.map((tile) => ({ ...tile, box }));
  }
  const whole = total(tiles);
  let cut = 1;
  while (cut < tiles.length - 1 && total(tiles.slice(0, cut)) + tiles[cut].weight / 2 < whole / 2) {
    cut++;
  }
  const [start, side] = box.width * ASPECT >= box.height ? /** @type {const} */ (["left", "width"]) : /** @type {const} */ (["top", "height"]);
  const length = (box[side] * total(tiles.slice(0, cut))) / whole;
  return [
    ...layOut(tiles.slice(0, cut), { ...box, [side]: length }),
    ...layOut(tiles.slice(cut), { ...box, [start]: box[start] + length, [side]: box[side] - length }),
  ];
}

/** @param {{path: string, whole: number, parts: Tile[], format: (weight: number) => string}} props */
function Picture({ path, whole, parts, format }) {
  const large = parts.filter(({ weight }) => weight > 0 && weight >= whole * SHARE_MIN);
  const rest = { name: "Everything else", href: `#/files${path}`, weight: whole - total(large), isRest: true };
  const tiles = layOut(rest.weight > 0 ? [...large, rest] : large, { left: 0, top: 0, width: 100, height: 100 });
  if (tiles.length === 0) {
    return p({ class: "hint" }, "Nothing here takes space.");
  }
  return div(
    { class: "treemap", role: "group", "aria-label": "Where the space is" },
    tiles.map(({ name, href, weight, isRest, box }, i) => {
      const title = `${name}, ${format(weight)}`;
      const style = Object.fromEntries(Object.entries(box).map(([side, percent]) => [side, `${percent}%`]));
      return a({ href, title, style, class: isRest ? "rest" : `colour-${i % COLOURS}` }, span(null, name), " ", small(null, format(weight)));
    }),
  );
}

/**
 * What a directory and its subdirectories use, and the quotas that hold there.
 * @param {{path: string}} props
 */
export function Space({ path }) {
  const [version, setVersion] = useState(0);
  const [bySize, setBySize] = useState(true);
  const { cells, keyOf, dialog } = useQuotaRows(() => setVersion(version + 1));
  const quotas = usePages(`/v1/usage${path}/`, "quotas", { version });
  const below = usePages(`/v1/usage${path}/?list`, "subdirectories", { atFirst: DIRECTORIES_AT_FIRST });
  const [usage] = quotas.pages;
  const weight = (/** @type {Json} */ directory) => (bySize ? directory.bytes : directory.entries + 1);
  const sorted = [...below.items].sort((one, other) => weight(other) - weight(one));
  const tile = (/** @type {Json} */ directory) => ({ name: `${lastName(pathIn(directory))}/`, href: `#/space${pathIn(directory)}`, weight: weight(directory) });
  const row = (/** @type {Json} */ directory) => [
    th({ scope: "row", class: "name" }, a({ href: tile(directory).href }, tile(directory).name)),
    [bytes(directory.bytes), count(directory.files), count(directory.directories - 1)].map((text) => td({ class: "number" }, text)),
  ];
  const holding = !usage ? [] : quotas.items.some((quota) => pathIn(quota) === pathIn(usage)) ? quotas.items : [usage, ...quotas.items];
  const format = bySize ? bytes : (/** @type {number} */ entries) => `${count(entries)} ${entries === 1 ? "entry" : "entries"}`;
  return section(
    null,
    div(
      { class: "toolbar" },
      h(Trail, { tab: "space", path }),
      span(
        { class: "grows", "aria-busy": quotas.busy },
        usage && `${bytes(usage.bytes)}. Files: ${count(usage.files)}. Directories: ${count(usage.directories - 1)}. Symlinks: ${count(usage.symlinks)}.`,
      ),
      select(
        { "aria-label": "Measure", onChange: (/** @type {{target: HTMLSelectElement}} */ { target }) => setBySize(target.selectedIndex === 0) },
        option(null, "By size"),
        option(null, "By entries"),
      ),
    ),
    p({ role: "alert", class: "failure" }, quotas.failure),
    inexact(usage),
    usage && !below.busy && h(Picture, { path, whole: bySize ? usage.bytes : usage.entries, parts: sorted.map(tile), format }),
    below.hasMore && !below.busy && below.failure === "" && p({ class: "hint" }, `Only the first ${count(sorted.length)} subdirectories by name are compared.`),
    quotas.failure === "" && [
      h2(null, "Quotas here and above"),
      h(Table, { title: "Quotas", list: { ...quotas, items: holding }, columns: QUOTA_COLUMNS, cells, keyOf, none: "" }),
      h2(null, "Subdirectories"),
      h(Table, {
        title: "Subdirectories",
        list: { ...below, items: sorted },
        columns: { Name: "", Size: "number", Files: "number", Directories: "number" },
        cells: row,
        keyOf: pathIn,
        none: "No subdirectories that you may list.",
      }),
    ],
    dialog,
  );
}
