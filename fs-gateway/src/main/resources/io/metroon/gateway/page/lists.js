// Lists that a node answers in pages, the table that shows them, and the dialog that asks before a change.
import { Dialog, h, tags, useEffect, useRef, useState } from "./dom.js";
import { get } from "./api.js";
import { count } from "./format.js";

const { button, div, footer, form, p, span, table, tbody, th, thead, tr } = tags;

const ROWS = 50;

/** @typedef {Record<string, any>} Json an object of the API, as openapi.yaml describes it */
/** @typedef {SubmitEvent & {target: HTMLFormElement}} Submitted */
/** @typedef {{pages: Json[], hasMore: boolean, busy: boolean, failure: string, want: (rows: number) => void, items: Json[]}} List */

/**
 * The text in each field of a form, which the browser then doesn't send.
 * @param {Submitted} event
 */
export function fieldsOf(event) {
  event.preventDefault();
  return Object.fromEntries([...new FormData(event.target)].map(([name, value]) => [name, String(value)]));
}

/**
 * The query that asks for the next page, if there is one.
 * @param {Json} page
 */
const byCursor = (page) => page.cursor && `cursor=${encodeURIComponent(page.cursor)}`;

/**
 * Loads pages until their `member` has as many items as are wanted: a page may be empty and yet not the last. Another `url` or
 * `version` begins anew.
 * @param {string} url
 * @param {string} member
 * @param {{version?: number, atFirst?: number, next?: (page: Json) => string | undefined}} options
 * @returns {List}
 */
export function usePages(url, member, { version = 0, atFirst = ROWS, next = byCursor } = {}) {
  const key = `${version} ${url}`;
  const [loaded, setLoaded] = useState(null);
  const [wanted, want] = useState(atFirst);
  /** @type {{pages: Json[], items: Json[], failure: string}} */
  const { pages, items, failure } = loaded?.key === key ? loaded : { pages: [], items: [], failure: "" };
  const query = pages.length === 0 ? "" : next(pages[pages.length - 1]);
  const hasMore = pages.length === 0 || Boolean(query);
  const busy = failure === "" && hasMore && items.length < wanted;
  useEffect(() => {
    let isCurrent = true;
    if (busy) {
      get(query ? `${url}${url.includes("?") ? "&" : "?"}${query}` : url).then(
        (page) => isCurrent && setLoaded({ key, url, pages: [...pages, page], items: items.concat(page[member]), failure }),
        (refused) => isCurrent && setLoaded({ key, url, pages, items, failure: refused.message }),
      );
    }
    return () => {
      isCurrent = false;
    };
  }, [key, pages.length, busy]);
  // The old rows stay until the first new ones are there, and with them the keyboard's focus.
  const shown = busy && pages.length === 0 && loaded?.url === url ? loaded : { pages, items };
  return { pages: shown.pages, items: shown.items, hasMore, busy, failure, want };
}

/**
 * Some rows of a list at a time. `columns` has the class of each title, and `cells` makes those of an item. `keyOf` identifies an item, so that
 * the focus stays on its row when others come or go.
 * @param {{title: string, list: List, columns: Record<string, string>, cells: (item: Json) => unknown[], keyOf: (item: Json) => string, none: string}} props
 */
export function Table({ title, list, columns, cells, keyOf, none }) {
  const [asked, setAsked] = useState(0);
  const { items, hasMore, busy, failure } = list;
  const from = Math.min(asked, Math.max(0, Math.ceil(items.length / ROWS) - 1) * ROWS);
  const to = Math.min(from + ROWS, items.length);
  const isLast = to === items.length && !hasMore;
  const turn = (/** @type {number} */ first) => {
    setAsked(first);
    list.want(Math.max(items.length, first + ROWS));
  };
  const hasPages = items.length > ROWS || (items.length === ROWS && hasMore);
  const range = hasPages && `${count(from + 1)} to ${count(to)} of ${count(items.length)}${hasMore ? " and more" : ""}`;
  return div(
    { role: "region", "aria-label": title, class: "paged" },
    items.length > 0 &&
      div(
        { class: "overflow-auto", tabindex: 0 },
        table(
          null,
          thead(null, tr(null, Object.entries(columns).map(([name, kind]) => th({ scope: "col", class: kind }, name)))),
          tbody(null, items.slice(from, to).map((item) => tr({ key: keyOf(item) }, cells(item)))),
        ),
      ),
    p({ role: "alert", class: "failure" }, failure),
    div(
      { class: "toolbar" },
      span({ role: "status", class: "hint", "aria-busy": busy }, items.length > 0 ? range : !hasMore && none),
      hasPages && [
        // A button that became `disabled` would lose the keyboard's focus.
        button({ class: "secondary small", "aria-disabled": from === 0, onClick: () => from > 0 && turn(from - ROWS) }, "Previous"),
        button({ class: "secondary small", "aria-disabled": isLast, onClick: () => !isLast && turn(from + ROWS) }, "Next"),
      ],
    ),
  );
}

/**
 * Asks before a change, and stays open with the reason if that is refused. `change` gets the fields among the children.
 * @param {{title: string, action: string, change: (fields: Record<string, string>) => Promise<unknown>, onClose: () => void, children: unknown}} props
 */
export function Change({ title, action, change, onClose, children }) {
  const [failure, setFailure] = useState("");
  const [busy, setBusy] = useState(false);
  const inside = useRef(null);
  // Closing the dialog itself gives the focus back to the button that opened it. Its event comes only with the next frame.
  const close = () => {
    inside.current?.closest("dialog").close();
    onClose();
  };
  const submit = async (/** @type {Submitted} */ event) => {
    const fields = fieldsOf(event);
    if (busy) {
      return;
    }
    setBusy(true);
    setFailure("");
    await change(fields).then(close, (refused) => setFailure(refused.message));
    setBusy(false);
  };
  return h(
    Dialog,
    { title, onClose },
    form(
      { ref: inside, onSubmit: submit },
      children,
      p({ role: "alert", class: "failure" }, failure),
      footer(
        null,
        button({ type: "button", class: "secondary", onClick: close }, "Cancel"),
        button({ type: "submit", "aria-busy": busy }, action),
      ),
    ),
  );
}
