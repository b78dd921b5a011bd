import { h, tags, useEffect, useState } from "./dom.js";
import { get, send } from "./api.js";
import { bytes, count } from "./format.js";
import { Change, Table, usePages } from "./lists.js";
import { pathIn, textOf } from "./paths.js";
import { exactSize, parseSize } from "./sizes.js";

/** @typedef {import("./lists.js").Json} Json */

const { a, button, div, h2, input, label, p, progress, section, td, th } = tags;

const NEARLY_FULL = 0.9;
export const QUOTA_COLUMNS = { Of: "", Size: "bar", Entries: "bar", Quota: "actions" };

/** Whether the user may set quotas. The node decides that anyway, so they are offered unless it says no. */
export function useSuperuser() {
  const [isSuperuser, setSuperuser] = useState(false);
  useEffect(() => {
    get("/v1/me").then((me) => setSuperuser(me.superuser), () => setSuperuser(true));
  }, []);
  return isSuperuser;
}

/**
 * Says so if the sums in an answer are not final.
 * @param {Json | undefined} answer
 */
export const inexact = (answer) => answer?.exact === false && p({ class: "hint" }, "The cluster is still counting, so these numbers are not final.");

/**
 * The name and the URL of the quota of a directory, user or group.
 * @param {Json} standing
 */
function subject(standing) {
  const kind = ["user", "group"].find((member) => member in standing);
  return kind === undefined
    ? { name: textOf(pathIn(standing)), url: `/v1/quota${pathIn(standing) || "/"}`, href: `#/space${pathIn(standing)}` }
    : { name: `${kind} ${standing[kind]}`, url: `/v1/owners/${kind}s/${encodeURIComponent(standing[kind])}` };
}

/**
 * @param {string} title
 * @param {number} used
 * @param {number | undefined} limit
 * @param {(number: number) => string} format
 */
function bar(title, used, limit, format) {
  if (limit === undefined) {
    return td({ class: "bar" }, format(used));
  }
  const state = used > limit ? "exceeded" : used === limit ? "full" : used >= NEARLY_FULL * limit ? "nearly full" : "";
  return td(
    { class: `bar ${state}` },
    `${format(used)} of ${format(limit)}${state && `, ${state}`}`,
    progress({ "aria-label": title, max: 1, value: used >= limit ? 1 : used / limit }),
  );
}

/**
 * The dialog that sets a quota. With `kind` it also asks for the name of the user or group.
 * @param {{standing?: Json, kind?: string, onChange: () => void, onClose: () => void}} props
 */
function SetQuota({ standing, kind = "", onChange, onClose }) {
  const { files, bytes: size } = standing?.quota ?? {};
  const change = async (/** @type {Record<string, string>} */ fields) => {
    const quota = { bytes: parseSize(fields.size), files: fields.files === "" ? undefined : Number(fields.files) };
    if (quota.bytes === undefined && quota.files === undefined) {
      throw new Error("Give a size, a number of entries, or both.");
    }
    await send("PUT", subject(standing ?? { [kind]: fields.name.trim() }).url, quota);
    onChange();
  };
  return h(
    Change,
    { title: `Quota of ${standing ? subject(standing).name : `a ${kind}`}`, action: "Set", change, onClose },
    !standing && label(null, "Name", input({ name: "name", required: true })),
    label(null, "Size, such as 10G", input({ name: "size", placeholder: "No limit", defaultValue: size === undefined ? "" : exactSize(size) })),
    label(null, "Entries", input({ name: "files", type: "number", min: 0, max: Number.MAX_SAFE_INTEGER, placeholder: "No limit", defaultValue: `${files ?? ""}` })),
    p({ class: "hint" }, "A limit below the usage deletes nothing: it refuses what would add more."),
  );
}

/**
 * The cells of a row of `QUOTA_COLUMNS`, and the dialog that one of their buttons has opened.
 * @param {() => void} onChange
 */
export function useQuotaRows(onChange) {
  const isSuperuser = useSuperuser();
  const [dialog, setDialog] = useState(null);
  const onClose = () => setDialog(null);
  const edit = (/** @type {{standing?: Json, kind?: string}} */ which) => setDialog(h(SetQuota, { ...which, onChange, onClose }));
  const cells = (/** @type {Json} */ standing) => {
    const { name, url, href } = subject(standing);
    const removal = { title: `Remove the quota of ${name}`, action: "Remove", change: () => send("DELETE", url).then(onChange), onClose };
    const remove = () => setDialog(h(Change, removal, p(null, "Other quotas still hold.")));
    return [
      th({ scope: "row", class: "name" }, href ? a({ href }, name) : name),
      bar(`Size of ${name}`, standing.bytes, standing.quota?.bytes, bytes),
      bar(`Entries of ${name}`, standing.entries, standing.quota?.files, count),
      td(
        { class: "actions" },
        isSuperuser && button({ class: "secondary small", "aria-label": `Set the quota of ${name}`, onClick: () => edit({ standing }) }, "Set"),
        isSuperuser && standing.quota && button({ class: "secondary small", "aria-label": removal.title, onClick: remove }, "Remove"),
        !isSuperuser && (standing.quota ? "set by a superuser" : "none"),
      ),
    ];
  };
  const keyOf = (/** @type {Json} */ standing) => subject(standing).url;
  return { cells, keyOf, dialog, edit, isSuperuser };
}

/** All quotas, and what each user and group uses. */
export function Quotas() {
  const [version, setVersion] = useState(0);
  const { cells, keyOf, dialog, edit, isSuperuser } = useQuotaRows(() => setVersion(version + 1));
  const quotas = usePages("/v1/quotas", "quotas", { version });
  const owners = { user: usePages("/v1/owners/users", "owners", { version }), group: usePages("/v1/owners/groups", "owners", { version }) };
  return section(
    null,
    inexact(quotas.pages[0]),
    h2(null, "Quotas"),
    h(Table, { title: "Quotas", list: quotas, columns: QUOTA_COLUMNS, cells, keyOf, none: "No quotas. That of a directory is set under Space." }),
    Object.entries(owners).map(([kind, list]) => [
      div(
        { class: "toolbar" },
        h2(null, `Usage by ${kind}`),
        isSuperuser && button({ class: "secondary small", onClick: () => edit({ kind }) }, `Limit a ${kind}`),
      ),
      h(Table, { title: `Usage by ${kind}`, list, columns: QUOTA_COLUMNS, cells, keyOf, none: `No ${kind} to show.` }),
    ]),
    dialog,
  );
}
