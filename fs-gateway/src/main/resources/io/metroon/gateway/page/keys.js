import { h, tags, useState } from "./dom.js";
import { isSignedIn, send } from "./api.js";
import { date } from "./format.js";
import { Change, Table, usePages } from "./lists.js";
import { pathIn, textOf } from "./paths.js";

/** @typedef {import("./lists.js").Json} Json */

const { article, button, div, h2, input, label, p, section, td, th } = tags;

/** A key is a token with this label, which a chosen id and the user's own label follow. */
const MARK = /^s3( |$)/;
const DAY_SECONDS = 86_400;
const COLUMNS = { "Access key": "", Label: "", User: "", Rights: "", Ends: "", Actions: "actions" };

const idOf = (/** @type {Json} */ token) => token.accessKeyId ?? `MT${String(token.id).padStart(18, "0")}`;

/** @param {{onMade: (key: Json) => void, onClose: () => void}} props */
function Create({ onMade, onClose }) {
  const change = async (/** @type {Record<string, string>} */ fields) => {
    const seconds = fields.days ? Number(fields.days) * DAY_SECONDS : undefined;
    const answer = await send("POST", "/v1/s3/keys", { label: fields.label, path: fields.path || undefined, readOnly: "readOnly" in fields, seconds });
    onMade(await answer.json());
  };
  return h(
    Change,
    { title: "Create a key", action: "Create", change, onClose },
    label(null, "What it is for", input({ name: "label" })),
    label(null, "Bucket or directory, such as /photos", input({ name: "path", placeholder: "All that you can reach" })),
    label(null, "Days until it ends", input({ name: "days", type: "number", min: 1, placeholder: "No end" })),
    label(null, input({ name: "readOnly", type: "checkbox" }), "Only reads"),
  );
}

/** @param {{made: Json}} props */
function Secret({ made }) {
  const values = { Endpoint: made.endpoint, "Access key": made.accessKeyId, "Secret key": made.secretAccessKey };
  return article(
    null,
    p({ role: "status" }, "Copy the secret now. It is not shown again."),
    Object.entries(values).map(([name, value]) => label(null, name, input({ readonly: true, value }))),
  );
}

/** The user's keys for S3; for a superuser, those of all users. */
export function Keys() {
  const [{ version, made }, setDone] = useState({ version: 0, made: null });
  const [dialog, setDialog] = useState(null);
  const tokens = usePages("/v1/tokens", "tokens", { version, atFirst: Infinity });
  const list = { ...tokens, items: tokens.items.filter((token) => MARK.test(token.label)), want: () => {} };
  const onClose = () => setDialog(null);
  const onMade = (/** @type {Json | null} */ key) => setDone({ version: version + 1, made: key });
  const cells = (/** @type {Json} */ token) => {
    const title = `Revoke ${idOf(token)}`;
    const change = () => send("DELETE", `/v1/s3/keys/${idOf(token)}`).then(() => onMade(made?.id === token.id ? null : made));
    const revoke = () => setDialog(h(Change, { title, action: "Revoke", change, onClose }, p(null, "Its programs, links and forms stop working at once.")));
    return [
      th({ scope: "row" }, idOf(token)),
      td({ class: "name" }, token.label.replace(MARK, "").replace(token.accessKeyId ?? "", "").trim()),
      td(null, token.user),
      td({ class: "name" }, `${token.readOnly ? "reads" : "reads and writes"} ${textOf(pathIn(token)) || "/"}`),
      td(null, token.secondsLeft === undefined ? "never" : date(Date.now() + token.secondsLeft * 1000)),
      td({ class: "actions" }, button({ class: "secondary small", "aria-label": title, onClick: revoke }, "Revoke")),
    ];
  };
  const none = isSignedIn() ? "No keys." : "No keys. In a cluster without users, keys have no limits, are not listed, and end with the first user.";
  return section(
    null,
    div({ class: "toolbar" }, h2(null, "Keys for S3"), button({ class: "small", onClick: () => setDialog(h(Create, { onMade, onClose })) }, "Create a key")),
    made && h(Secret, { made }),
    h(Table, { title: "Keys", list, columns: COLUMNS, cells, keyOf: idOf, none }),
    dialog,
  );
}
