import { h, tags, useState } from "./dom.js";
import { Entry } from "./entry.js";
import { bytes, count, date } from "./format.js";
import { Table, fieldsOf, usePages } from "./lists.js";
import { Trail, lastName, pathIn, textOf } from "./paths.js";
import { parseSize } from "./sizes.js";

/** @typedef {import("./lists.js").Json} Json */

const { a, button, div, form, input, label, option, p, section, select, td, th } = tags;

const PAGE_ENTRIES = 200;
const DENIED_SHOWN = 5;
const TYPES = { "": "Any", file: "File", directory: "Directory", symlink: "Symlink" };

/**
 * The parameters of /v1/find for the fields of the form. A name without wildcards may be any part of a name.
 * @param {Record<string, string>} fields
 */
function queryOf({ name, type, owner, minSize, maxSize, since, until }) {
  const conditions = {
    glob: name === "" || /[*?[\\]/.test(name) ? name : `*${name}*`,
    type,
    owner: owner.trim(),
    minSize: parseSize(minSize),
    maxSize: parseSize(maxSize),
    modifiedAfter: since && new Date(new Date(`${since}T00:00`).getTime() - 1).toISOString().replace("Z", "999999Z"),
    modifiedBefore: until && new Date(new Date(`${until}T23:59:59.999`).getTime() + 1).toISOString(),
    limit: PAGE_ENTRIES,
  };
  return Object.entries(conditions)
    .flatMap(([key, value]) => (value === undefined || value === "" ? [] : [`${key}=${encodeURIComponent(value)}`]))
    .join("&");
}

/** @param {{url: string, nodes: Json[]}} props */
function Results({ url, nodes }) {
  const [version, setVersion] = useState(0);
  const [open, setOpen] = useState(null);
  const list = usePages(url, "entries", { version });
  const denied = list.pages.flatMap((page) => page.denied);
  const cells = (/** @type {Json} */ entry) => {
    const path = pathIn(entry);
    const isDirectory = entry.type === "directory";
    const show = (/** @type {Event} */ event) => {
      event.preventDefault();
      setOpen(path);
    };
    const link = isDirectory ? { href: `#/files${path}` } : { href: `#/files${path.slice(0, path.lastIndexOf("/"))}`, onClick: show };
    return [
      th({ scope: "row", class: "name" }, a(link, textOf(isDirectory ? `${path}/` : path))),
      td(null, entry.owner),
      td({ class: "number" }, isDirectory ? "" : bytes(entry.size)),
      td({ class: "number" }, date(entry.mtime)),
    ];
  };
  const changed = () => {
    setOpen(null);
    setVersion(version + 1);
  };
  const some = denied.slice(0, DENIED_SHOWN).map((directory) => textOf(pathIn(directory)));
  const others = denied.length > DENIED_SHOWN ? ` and ${count(denied.length - DENIED_SHOWN)} more` : "";
  return div(
    null,
    denied.length > 0 && p({ class: "hint name" }, `Not searched, since you may not list them: ${some.join(", ")}${others}`),
    h(Table, { title: "Results", list, columns: { Path: "", Owner: "", Size: "number", Modified: "number" }, cells, keyOf: pathIn, none: "Nothing matches." }),
    open !== null && h(Entry, { path: open, name: lastName(open), nodes, onClose: () => setOpen(null), onChange: changed }),
  );
}

/**
 * Lets the node search a directory and all below it.
 * @param {{path: string, cluster: Json | null}} props
 */
export function Search({ path, cluster }) {
  const [{ query, round, failure }, setAsked] = useState({ query: null, round: 0, failure: "" });
  const submit = (/** @type {import("./lists.js").Submitted} */ event) => {
    try {
      setAsked({ query: queryOf(fieldsOf(event)), round: round + 1, failure: "" });
    } catch (invalid) {
      setAsked({ query: null, round, failure: /** @type {Error} */ (invalid).message });
    }
  };
  const day = { type: "date", min: "1700-01-01", max: "2200-01-01" };
  return section(
    null,
    div({ class: "toolbar" }, h(Trail, { tab: "search", path })),
    form(
      { class: "conditions", onSubmit: submit },
      label(null, "Name", input({ name: "name", placeholder: "A part, or *.pdf" })),
      label(null, "Type", select({ name: "type" }, Object.entries(TYPES).map(([value, title]) => option({ value }, title)))),
      label(null, "Owner", input({ name: "owner" })),
      label(null, "At least", input({ name: "minSize", placeholder: "Such as 100M" })),
      label(null, "At most", input({ name: "maxSize", placeholder: "Such as 2G" })),
      label(null, "Modified since", input({ name: "since", ...day })),
      label(null, "Modified until", input({ name: "until", ...day })),
      button({ type: "submit" }, "Search"),
    ),
    p({ role: "alert", class: "failure" }, failure),
    query !== null && h(Results, { key: round, url: `/v1/find${path}/?${query}`, nodes: cluster?.nodes ?? [] }),
  );
}
