import { Dialog, h, render, tags, useEffect, useRef, useRepeated, useState } from "./dom.js";
import { failOver, get, home, isSignedIn, signIn, signOut } from "./api.js";
import { Cluster } from "./cluster.js";
import { Consistency } from "./consistency.js";
import { Files } from "./files.js";
import { Keys } from "./keys.js";
import { livePath } from "./paths.js";
import { Quotas } from "./quotas.js";
import { Search } from "./search.js";
import { Snapshots } from "./snapshots.js";
import { Space } from "./space.js";
import { Trash } from "./trash.js";

const { a, button, div, header, img, input, label, li, main, nav, p, strong, ul } = tags;

/** `at` is what a tab of a directory makes of the path of another. */
const TABS = {
  cluster: { title: "Cluster", page: Cluster },
  files: { title: "Files", page: Files, at: (path) => path },
  search: { title: "Search", page: Search, at: (path) => path },
  space: { title: "Space", page: Space, at: livePath },
  snapshots: { title: "Snapshots", page: Snapshots, at: livePath },
  quotas: { title: "Quotas", page: Quotas },
  trash: { title: "Trash", page: Trash },
  keys: { title: "S3 keys", page: Keys },
  consistency: { title: "Consistency", page: Consistency },
};
const REFRESH_MILLIS = 1000;
const EVENTS_MAX = 200;

const route = () => {
  const [, tab, path = ""] = /^#\/([a-z]*)(.*)$/.exec(location.hash) ?? [];
  // Without "..", "?" and "#", a link can't turn the requests for its path to another route.
  const plain = new URL(`${location.origin}/${path.replace(/^\/+/, "")}`).pathname.replace(/\/+$/, "");
  return { tab: Object.hasOwn(TABS, tab) ? tab : "cluster", path: plain };
};

/** Another tab stays in the directory; the current one leads to the root. */
const tabLink = (tab, at) => `#/${tab}${tab === at.tab ? "" : (TABS[tab].at?.(at.path) ?? "")}`;

/** What changed between two answers of /v1/cluster, a sentence each. */
function changes(before, now) {
  const told = [];
  if (before.epoch !== now.epoch) {
    told.push(`Epoch ${now.epoch} began${before.engine === now.engine ? "" : `, with the engine ${now.engine}`}.`);
  }
  if (before.leader !== now.leader) {
    told.push(now.leader === null ? "No leader." : `Node ${now.leader} leads.`);
  }
  const known = new Map(before.nodes.map((node) => [node.id, node]));
  for (const node of now.nodes) {
    const old = known.get(node.id);
    known.delete(node.id);
    if (old === undefined) {
      told.push(`Node ${node.id} is a member now.`);
      continue;
    }
    if ((old.role === "unreachable") !== (node.role === "unreachable")) {
      told.push(`Node ${node.id} ${node.role === "unreachable" ? "doesn't answer" : "answers again"}.`);
    }
    node.alarms.filter((alarm) => !old.alarms.includes(alarm)).forEach((alarm) => told.push(`Alarm of node ${node.id}: ${alarm}`));
  }
  known.forEach((node) => told.push(`Node ${node.id} is no longer a member.`));
  return told;
}

function SignIn({ onClose }) {
  const [failure, setFailure] = useState("");
  const submit = async (event) => {
    event.preventDefault();
    const form = new FormData(event.target);
    try {
      await signIn(form.get("user").trim(), form.get("secret"));
      location.reload();
    } catch (refused) {
      setFailure(refused.status === 401 ? "This user and password are not accepted." : refused.message);
    }
  };
  return h(
    Dialog,
    { title: "Sign in", onClose },
    h(
      "form",
      { onSubmit: submit },
      label(null, "User, or nothing for a token", input({ name: "user", autocomplete: "username", autofocus: true })),
      label(null, "Password or token", input({ name: "secret", type: "password", autocomplete: "current-password", required: true })),
      p({ role: "alert" }, failure),
      button({ type: "submit" }, "Sign in"),
    ),
  );
}

function App() {
  const [at, setAt] = useState(route());
  const [state, setState] = useState({ cluster: null, events: [], failure: "" });
  const [asksForUser, setAsksForUser] = useState(false);
  const origins = useRef([]);

  useEffect(() => {
    const changed = () => setAt(route());
    addEventListener("hashchange", changed);
    return () => removeEventListener("hashchange", changed);
  }, []);

  useRepeated(async () => {
    try {
      const cluster = await get("/v1/cluster");
      origins.current = cluster.nodes.map((node) => node.http);
      const seen = Date.now();
      setState((before) => {
        const told = before.cluster === null ? [] : changes(before.cluster, cluster);
        const events = [...told.map((text) => ({ text, seen })), ...before.events].slice(0, EVENTS_MAX);
        return { cluster, events, failure: "" };
      });
    } catch (refused) {
      setAsksForUser(refused.status === 401);
      const failure = refused.status === 401 ? "" : `${home}: ${refused.message}`;
      setState((before) => ({ ...before, failure }));
      if (refused.status === 0) {
        failOver(origins.current);
      }
    }
  }, REFRESH_MILLIS);

  const { title, page } = TABS[at.tab];
  return div(
    { class: "container" },
    header(
      null,
      nav(
        { "aria-label": "Pages" },
        ul(null, li({ class: "brand" }, img({ src: "/ui/icon.svg", alt: "" }), strong(null, "Metroon"))),
        ul(
          null,
          Object.entries(TABS).map(([tab, { title }]) =>
            li(null, a({ href: tabLink(tab, at), "aria-current": tab === at.tab ? "page" : undefined }, title)),
          ),
          isSignedIn() && li(null, button({ class: "secondary small", onClick: signOut }, "Sign out")),
        ),
      ),
      p({ role: "status", class: "failure" }, state.failure),
      home !== location.origin && state.failure === "" && p(null, `${location.origin} stopped answering. This page uses ${home} now.`),
    ),
    asksForUser && h(SignIn, { onClose: () => setAsksForUser(false) }),
    main(null, h("h1", { class: "unseen" }, title), !asksForUser && h(page, { ...state, key: at.path, path: at.path })),
  );
}

const place = document.getElementById("page");
place.replaceChildren();
render(h(App), place);
