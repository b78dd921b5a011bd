import { Dialog, h, tags, useEffect, useRef, useState } from "./dom.js";
import { get, nameInUrl, nameOf, send, upload } from "./api.js";
import { Entry } from "./entry.js";
import { bytes, count, date } from "./format.js";
import { Trail, inUrl, isInSnapshot } from "./paths.js";

const { a, button, div, footer, input, p, progress, section, span } = tags;

const PAGE_ENTRIES = 1000;
const ROW_PIXELS = 36;
/** Rows drawn above and below the visible ones. */
const ROWS_AROUND = 10;
const UPLOADS_AT_ONCE = 4;

const hash = (path) => `#/files${path}`;
const child = (path, entry) => `${path}/${nameInUrl(entry)}`;

/** Characters of a pattern that mean something in `glob`. */
const literal = (text) => text.replace(/[*?[\]\\]/g, (character) => `\\${character}`);

/** The entries of a directory, loaded page by page while somebody scrolls. */
function useEntries(path, pattern, version) {
  const [state, setState] = useState({ entries: [], cursor: null, failure: "", busy: true });
  const asked = useRef(0);
  const load = async (before) => {
    const question = ++asked.current;
    setState({ ...before, busy: true });
    const query = new URLSearchParams({ limit: PAGE_ENTRIES });
    if (pattern !== "") {
      query.set("glob", `*${literal(pattern)}*`);
    }
    if (before.cursor !== null) {
      query.set("cursor", before.cursor);
    }
    let after;
    try {
      const page = await get(`/v1/fs${path}/?list&${query}`);
      after = { entries: before.entries.concat(page.entries), cursor: page.cursor ?? null, failure: "", busy: false };
    } catch (refused) {
      after = { ...before, failure: refused.message, busy: false };
    }
    if (question === asked.current) {
      setState(after);
    }
  };
  useEffect(() => {
    load({ entries: [], cursor: null, failure: "", busy: true });
  }, [path, pattern, version]);
  return [state, () => !state.busy && state.cursor !== null && load(state)];
}

/** Files below a dropped item, each with its path from there. */
async function filesOf(item, above = "") {
  if (item.isFile) {
    return [{ path: above + item.name, file: await new Promise((done, failed) => item.file(done, failed)) }];
  }
  const reader = item.createReader();
  const found = [{ path: `${above}${item.name}/` }];
  for (;;) {
    const some = await new Promise((done, failed) => reader.readEntries(done, failed));
    if (some.length === 0) {
      return found;
    }
    for (const below of some) {
      found.push(...(await filesOf(below, `${above}${item.name}/`)));
    }
  }
}

/** Stores files with their directories, a few at a time. Existing files are kept unless `replaces`. */
async function store(directory, items, replaces, report) {
  const files = items.filter((item) => item.file !== undefined);
  const total = files.reduce((sum, item) => sum + item.file.size, 0);
  const sent = new Map();
  const failed = [];
  let done = 0;
  const tell = () => report({ total, sent: [...sent.values()].reduce((sum, some) => sum + some, 0), done, of: files.length, failed });
  for (const { path } of items.filter((item) => item.file === undefined)) {
    await send("PUT", `/v1/fs${directory}/${inUrl(path.slice(0, -1))}?type=directory&exists=ok`).catch((refused) =>
      failed.push({ path, why: refused.message }),
    );
  }
  const waiting = [...files];
  const next = async () => {
    for (let item = waiting.shift(); item !== undefined; item = waiting.shift()) {
      const { path, file } = item;
      try {
        await upload(`/v1/content${directory}/${inUrl(path)}`, file, replaces, (some) => {
          sent.set(path, some);
          tell();
        });
        done++;
      } catch (refused) {
        failed.push({ item, path, exists: refused.status === 412, why: refused.message });
      }
      sent.set(path, file.size);
      tell();
    }
  };
  await Promise.all(Array.from({ length: UPLOADS_AT_ONCE }, next));
  tell();
}

function Upload({ directory, items, onClose }) {
  const [state, setState] = useState({ total: 0, sent: 0, done: 0, of: items.length, failed: [] });
  const [isOver, setOver] = useState(false);
  const run = async (some, replaces, others) => {
    setOver(false);
    await store(directory, some, replaces, (now) => setState({ ...now, of: now.of + others.filter(({ item }) => item !== undefined).length, failed: [...others, ...now.failed] }));
    setOver(true);
  };
  useEffect(() => {
    run(items, false, []);
  }, []);
  const existing = state.failed.filter((failure) => failure.exists);
  const refused = state.failed.filter((failure) => !failure.exists);
  return h(
    Dialog,
    { title: isOver ? "Uploaded" : "Uploading", onClose, isBusy: !isOver },
    progress({ "aria-label": "Bytes sent", max: Math.max(1, state.total), value: state.total === 0 ? 1 : state.sent }),
    p({ role: "status" }, `${count(state.done)} of ${count(state.of)} files, ${bytes(state.sent)} of ${bytes(state.total)}`),
    [...refused, ...existing].slice(0, 20).map(({ path, exists, why }) => p({ class: "failure" }, `${path}: ${exists ? "exists already" : why}`)),
    state.failed.length > 20 && p(null, `and ${count(state.failed.length - 20)} more`),
    footer(
      null,
      isOver &&
        existing.length > 0 &&
        button({ class: "secondary", onClick: () => run(existing.map(({ item }) => item), true, refused) }, `Replace ${count(existing.length)} existing`),
      button({ onClick: onClose, disabled: !isOver }, "Close"),
    ),
  );
}

function Rows({ path, entries, onOpen, onEnd }) {
  const list = useRef(null);
  const [view, setView] = useState({ from: 0, rows: 40 });
  const scrolled = () => {
    const { scrollTop, clientHeight, scrollHeight } = list.current;
    setView({ from: Math.max(0, Math.floor(scrollTop / ROW_PIXELS) - ROWS_AROUND), rows: Math.ceil(clientHeight / ROW_PIXELS) + 2 * ROWS_AROUND });
    if (scrollHeight - scrollTop < 3 * clientHeight) {
      onEnd();
    }
  };
  useEffect(scrolled, [entries]);
  const visible = entries.slice(view.from, view.from + view.rows);
  return div(
    { class: "listing", ref: list, onScroll: scrolled, tabindex: 0, role: "region", "aria-label": "Entries" },
    div(
      { class: "space", style: { height: `${entries.length * ROW_PIXELS}px` } },
      visible.map((entry, i) => {
        const isDirectory = entry.type === "directory";
        const name = nameOf(entry);
        const open = (event) => {
          event.preventDefault();
          onOpen(entry);
        };
        return div(
          { class: "entry", key: nameInUrl(entry), style: { top: `${(view.from + i) * ROW_PIXELS}px` } },
          a({ href: hash(child(path, entry)), onClick: isDirectory ? undefined : open }, isDirectory ? `${name}/` : name),
          span({ class: "number" }, isDirectory ? "" : bytes(entry.size)),
          span({ class: "when" }, date(entry.mtime)),
          button({ "aria-label": `About ${name}`, onClick: open }, "⋯"),
        );
      }),
    ),
  );
}

/** The entries of one directory. The path is that of the URL: percent-encoded, without a slash at its end. */
export function Files({ path, cluster }) {
  const [pattern, setPattern] = useState("");
  const [version, setVersion] = useState(0);
  const [open, setOpen] = useState(null);
  const [uploads, setUploads] = useState(null);
  const [failure, setFailure] = useState("");
  const [isOver, setOver] = useState(false);
  const picker = useRef(null);
  useEffect(() => setPattern(""), [path]);
  const [state, more] = useEntries(path, pattern, version);
  const changed = () => {
    setOpen(null);
    setUploads(null);
    setVersion((before) => before + 1);
  };
  const make = async () => {
    const name = prompt("Name of the new directory");
    if (name) {
      setFailure("");
      await send("PUT", `/v1/fs${path}/${encodeURIComponent(name)}?type=directory`).then(changed, (refused) => setFailure(refused.message));
    }
  };
  const dropped = async (event) => {
    event.preventDefault();
    setOver(false);
    if (uploads !== null) {
      return;
    }
    const items = [...event.dataTransfer.items].map((item) => item.webkitGetAsEntry()).filter((item) => item !== null);
    setUploads((await Promise.all(items.map((item) => filesOf(item)))).flat());
  };
  const chosen = (event) => {
    setUploads([...event.target.files].map((file) => ({ path: file.name, file })));
    event.target.value = ""; // so that the same file can be chosen again
  };
  const none = pattern === "" ? "An empty directory. Drop files here." : "No name contains this.";
  return section(
    {
      onDragOver: (event) => {
        event.preventDefault();
        // The dialog of an upload is in this section, and takes no further one.
        event.dataTransfer.dropEffect = uploads === null ? "copy" : "none";
        setOver(uploads === null);
      },
      onDragLeave: () => setOver(false),
      onDrop: dropped,
      class: isOver ? "over" : "",
    },
    div(
      { class: "toolbar" },
      h(Trail, { tab: "files", path }),
      input({ type: "search", placeholder: "Find a name here", "aria-label": "Find a name here", value: pattern, onInput: (event) => setPattern(event.target.value) }),
      button({ class: "secondary", onClick: make, disabled: isInSnapshot(path) }, "New directory"),
      button({ onClick: () => picker.current.click(), disabled: isInSnapshot(path) }, "Upload"),
      input({ ref: picker, type: "file", multiple: true, hidden: true, onChange: chosen }),
    ),
    p({ role: "alert", class: "failure" }, failure || state.failure),
    h(Rows, { key: path, path, entries: state.entries, onOpen: setOpen, onEnd: more }),
    p(
      { role: "status", "aria-busy": state.busy },
      state.failure === "" &&
        (state.entries.length === 0 && !state.busy ? none : `Entries: ${count(state.entries.length)}${state.cursor === null ? "" : " and more"}`),
    ),
    open !== null && h(Entry, { path: child(path, open), name: nameOf(open), nodes: cluster?.nodes ?? [], onClose: () => setOpen(null), onChange: changed }),
    uploads !== null && h(Upload, { directory: path, items: uploads, onClose: changed }),
  );
}
