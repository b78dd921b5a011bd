// Requests to this node and to the others. Credentials are kept for this tab only, and sent to nodes of this cluster only.
const KEY = "metroon.authorization";
const READ_TIMEOUT_MILLIS = 10_000;

/** A refused or failed request: `code` as in the API, "" without an answer. */
export class Refused extends Error {
  constructor(status, code, detail) {
    super(detail);
    this.status = status;
    this.code = code;
  }
}

/** The origin of the node that gets the requests: the one that served the page, until it stops answering. */
export let home = location.origin;

/** Sends later requests to the next of these origins. A request that has failed is not sent again. */
export function failOver(origins) {
  const all = [...new Set([location.origin, ...origins])];
  home = all[(all.indexOf(home) + 1) % all.length];
}

export const isSignedIn = () => sessionStorage.getItem(KEY) !== null;

export function signOut() {
  sessionStorage.removeItem(KEY);
  location.reload();
}

/** The UTF-8 of a text, in base64. */
export const base64 = (text) => btoa(String.fromCharCode(...new TextEncoder().encode(text)));

/** Remembers a password, or a token if `user` is empty, once the node accepts it. */
export async function signIn(user, secret) {
  const value = user === "" ? `Bearer ${secret}` : `Basic ${base64(`${user}:${secret}`)}`;
  await request("/v1", { headers: { Authorization: value } });
  sessionStorage.setItem(KEY, value);
}

function headers(more) {
  const authorization = sessionStorage.getItem(KEY);
  return authorization === null ? { ...more } : { Authorization: authorization, ...more };
}

/** The response, if its status says that the request succeeded. `node` is the origin of another node. */
export async function request(path, options = {}, node = home) {
  let response;
  try {
    response = await fetch(node + path, { credentials: "omit", ...options, headers: headers(options.headers) });
  } catch (failure) {
    const why = options.signal?.aborted ? "no answer in time" : "can't be reached";
    throw new Refused(0, "", options.method === undefined ? why : `${node}: ${why}. The change may have taken effect.`);
  }
  if (!response.ok) {
    const problem = await response.json().catch(() => ({}));
    throw new Refused(response.status, problem.code ?? "", problem.detail ?? `HTTP status ${response.status}`);
  }
  return response;
}

export const get = async (path, node) => (await request(path, { signal: AbortSignal.timeout(READ_TIMEOUT_MILLIS) }, node)).json();

export const send = (method, path, body, node) =>
  request(
    path,
    {
      method,
      headers: body === undefined ? {} : { "Content-Type": "application/json" },
      body: body === undefined ? undefined : JSON.stringify(body),
    },
    node,
  );

/** A name as the API has it: text, or percent-encoded bytes that are not UTF-8. */
export const nameInUrl = (entry) => (entry.nameBytes === undefined ? encodeURIComponent(entry.name) : entry.nameBytes);

/** A name to show. */
export const nameOf = (entry) => entry.name ?? entry.nameBytes;

/** Sends a file's bytes; `onProgress` gets how many are sent. */
export function upload(url, file, replaces, onProgress) {
  return new Promise((done, failed) => {
    const call = new XMLHttpRequest();
    call.open("PUT", home + url);
    Object.entries(headers({ "Content-Type": "application/octet-stream" })).forEach((header) => call.setRequestHeader(...header));
    if (!replaces) {
      call.setRequestHeader("If-None-Match", "*");
    }
    call.upload.onprogress = (event) => onProgress(event.loaded);
    call.onerror = () => failed(new Refused(0, "", "the connection broke"));
    call.onload = () => {
      if (call.status < 300) {
        done();
        return;
      }
      const problem = (() => {
        try {
          return JSON.parse(call.responseText);
        } catch {
          return {};
        }
      })();
      failed(new Refused(call.status, problem.code ?? "", problem.detail ?? `HTTP status ${call.status}`));
    };
    call.send(file);
  });
}
