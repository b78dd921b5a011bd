import { h, tags, useRepeated, useState } from "./dom.js";
import { request, send } from "./api.js";
import { count, engineName, millis } from "./format.js";

const { button, input, label, p, section, small, table, tbody, td, th, thead, tr } = tags;

const WAIT_SECONDS = 1;
const CUT_SECONDS = 15;
const SEEN_MAX = 1000;
const LEVELS = [
  ["linearizable", "Sees every change that was acknowledged before. Needs a majority."],
  ["lease", "The same, answered by the leader alone while its lease lasts."],
  ["quorum", "The same, from a majority, also without a leader."],
  ["at-least", "Sees the newest revision that this page has seen."],
  ["bounded=1000", "At most a second old."],
  ["stale", "Whatever this node has. Always answers."],
];

/** Each newer revision that any node has answered with, and when it arrived; oldest first. */
const seen = [];

const newestRevision = () => seen.at(-1)?.revision ?? 0;

function noteRevision(response) {
  const revision = Number(response.headers.get("Metroon-Revision"));
  if (revision > newestRevision()) {
    seen.push({ revision, at: performance.now() });
    seen.splice(0, seen.length - SEEN_MAX);
  }
  return revision;
}

/** Reads the root's attributes at one level from one node. */
async function read(node, level) {
  const began = performance.now();
  const newest = newestRevision();
  try {
    const response = await request(
      "/v1/fs/",
      {
        cache: "no-store",
        headers: { "Metroon-Read": level === "at-least" ? `at-least=${newest}` : level, Prefer: `wait=${WAIT_SECONDS}` },
        signal: AbortSignal.timeout((WAIT_SECONDS + 1) * 1000),
      },
      node.http,
    );
    const revision = noteRevision(response);
    // Only what was known before the read began counts: a change during the read doesn't make its answer old.
    const age = revision < newest ? began - seen.find((newer) => newer.revision > revision).at : 0;
    return { revision, behind: newest - revision, age, took: performance.now() - began };
  } catch (refused) {
    return { refused: refused.message };
  }
}

function Answer({ answer }) {
  if (answer === undefined) {
    return td(null, "…");
  }
  if (answer.refused !== undefined) {
    return td({ class: "refused", title: answer.refused }, "no answer", h("br"), small(null, answer.refused));
  }
  const { behind, age, took } = answer;
  return td(
    { class: behind > 0 ? "behind" : "fresh" },
    `revision ${count(answer.revision)}`,
    h("br"),
    small(null, behind > 0 ? `${count(behind)} behind, at least ${millis(age)} old` : `current, in ${millis(took)}`),
  );
}

function NodeHeader({ node, onFailure }) {
  const [isCut, setCut] = useState(false);
  const cut = async () => {
    try {
      await send("POST", "/v1/cluster/cut", { seconds: CUT_SECONDS }, node.http);
      setCut(true);
      setTimeout(() => setCut(false), CUT_SECONDS * 1000);
    } catch (refused) {
      onFailure(refused.message);
    }
  };
  return th(
    { scope: "col" },
    `Node ${node.id}, ${isCut ? "cut off" : node.role}`,
    h("br"),
    button({ class: "outline secondary small", disabled: isCut, onClick: cut }, `Cut off for ${CUT_SECONDS} s`),
  );
}

/** What each node answers at each read level. */
export function Consistency({ cluster }) {
  const [answers, setAnswers] = useState({});
  const [repeats, setRepeats] = useState(true);
  const [writes, setWrites] = useState(false);
  const [failure, setFailure] = useState("");
  const nodes = cluster?.nodes ?? [];
  useRepeated(
    async () => {
      if (repeats) {
        await Promise.all(
          nodes.flatMap((node) =>
            LEVELS.map(async ([level]) => {
              const answer = await read(node, level);
              setAnswers((all) => ({ ...all, [`${node.id} ${level}`]: answer }));
            }),
          ),
        );
      }
    },
    1000,
    [repeats, nodes.map((node) => node.http).join()],
  );
  const leader = nodes.find((node) => node.id === cluster.leader)?.http;
  useRepeated(
    async () => {
      if (writes) {
        // Any node will do; one that is cut off can't make the change.
        for (const origin of new Set([leader, ...nodes.map((node) => node.http)])) {
          try {
            noteRevision(await send("PATCH", "/v1/fs/", { atime: new Date().toISOString() }, origin));
            setFailure("");
            return;
          } catch (refused) {
            setFailure(`Change of /: ${refused.message}`);
          }
        }
      }
    },
    1000,
    [writes, leader],
  );
  return section(
    null,
    p(
      null,
      `The same read, sent to each node at each level${cluster === null ? "" : `, under ${engineName(cluster.engine)}`}. `,
      "Cut a node off, and see who still answers, and how old the answer is. ",
      "Linearizable reads need a majority; stale ones need only the node.",
    ),
    label(null, input({ type: "checkbox", role: "switch", checked: repeats, onChange: () => setRepeats(!repeats) }), "Ask every second"),
    label(
      null,
      input({ type: "checkbox", role: "switch", checked: writes, onChange: () => setWrites(!writes) }),
      "Write every second (sets the access time of /)",
    ),
    p({ role: "alert", class: "failure" }, failure),
    h(
      "div",
      { class: "overflow-auto" },
      table(
        { class: "levels" },
        thead(null, tr(null, th({ scope: "col" }, "Level"), nodes.map((node) => h(NodeHeader, { key: node.id, node, onFailure: setFailure })))),
        tbody(
          null,
          LEVELS.map(([level, meaning]) =>
            tr(
              null,
              th({ scope: "row" }, level, h("br"), small(null, meaning)),
              nodes.map((node) => h(Answer, { answer: answers[`${node.id} ${level}`] })),
            ),
          ),
        ),
      ),
    ),
  );
}
