// Numbers, sizes and times in the language and time zone of the browser.
const whole = new Intl.NumberFormat(undefined, { maximumFractionDigits: 0 });
const short = new Intl.NumberFormat(undefined, { maximumSignificantDigits: 3 });
const UNITS = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"];

export const count = (number) => (number === null || number === undefined ? "–" : whole.format(number));

export function bytes(number) {
  if (number === null || number === undefined) {
    return "–";
  }
  let unit = 0;
  while (number >= 1024 && unit < UNITS.length - 1) {
    number /= 1024;
    unit++;
  }
  return `${short.format(number)} ${UNITS[unit]}`;
}

export const millis = (number) => (number < 1000 ? `${short.format(number)} ms` : `${short.format(number / 1000)} s`);

export const engineName = (engine) => (engine === "raft" ? "Raft" : "Multi-Paxos");

export const date = (text) => new Date(text).toLocaleString(undefined, { dateStyle: "medium", timeStyle: "short" });

export const time = (text) => new Date(text).toLocaleTimeString();
