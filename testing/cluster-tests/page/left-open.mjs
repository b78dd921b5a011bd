// Leaves the page open while files change, and checks that it stays current and doesn't grow.
// Arguments: URL of a node, a directory for the pictures, seconds.
import { strict as assert } from "node:assert";
import { inBrowser } from "./browser.mjs";

const [url, pictures, seconds] = process.argv.slice(2);
// The list of events may take 1,000 nodes. One node lost with each refresh would be 3,600 in an hour.
const GROWTH_MAX = { heapBytes: 4 * 1024 * 1024, nodes: 1500, listeners: 200 };

await inBrowser(pictures, {}, async ({ page, devtools, view, link }) => {
  /** Makes a change, and waits until the page shows its revision or a later one. */
  const change = async () => {
    const answer = await fetch(`${url}/v1/content/left-open`, { method: "PUT", body: new Uint8Array(1), headers: { Prefer: "wait=30" } });
    assert.ok(answer.ok, await answer.text());
    const shows = (revision) => Number(/revision ([\d,]+)/.exec(document.querySelector("main").innerText)?.[1].replaceAll(",", "")) >= revision;
    await (await page.waitForFunction(shows, Number(answer.headers.get("Metroon-Revision")), { polling: 2000 })).dispose();
  };
  const stay = async (tab, share) => {
    await link(tab).click();
    const end = performance.now() + share * seconds * 1000;
    do {
      await change();
    } while (performance.now() < end);
  };
  const size = async () => {
    await devtools.send("HeapProfiler.collectGarbage");
    const { nodes, jsEventListeners } = await devtools.send("Memory.getDOMCounters");
    return { heapBytes: (await devtools.send("Runtime.getHeapUsage")).usedSize, nodes, listeners: jsEventListeners };
  };

  await page.goto(url);
  await stay("Cluster", 0);
  const before = await size();
  await stay("Consistency", 0.2);
  await stay("Cluster", 0.8);
  const after = await size();
  console.log(`open for ${seconds} s: from ${JSON.stringify(before)} to ${JSON.stringify(after)}`);
  Object.entries(GROWTH_MAX).forEach(([what, most]) => assert.ok(after[what] - before[what] <= most, `${what} grew`));
  await view("left-open");
});
