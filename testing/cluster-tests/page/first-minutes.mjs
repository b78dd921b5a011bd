// Uses the page as a new user would. The screenshots are those of docs/page.md.
// Arguments: URL of node 3, a directory for the pictures, the process id of node 3.
import { strict as assert } from "node:assert";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { inBrowser, post } from "./browser.mjs";

const [url, pictures, pid] = process.argv.slice(2);
const PLAN = "Move the reports here on Monday.\n<script>document.title = 'run'</script>\n";
mkdirSync("project/drafts", { recursive: true });
writeFileSync("project/plan.txt", PLAN);
writeFileSync("project/drafts/old.txt", "old");
writeFileSync("project/logo.svg", `<svg xmlns="http://www.w3.org/2000/svg" width="9" height="9" onload="top.document.title='run'"/>`);

await inBrowser(pictures, {}, async ({ page, devtools, view, link, button }) => {
  const shows = (text) => page.getByText(text).first().waitFor();
  const row = (node) => page.getByRole("row").filter({ has: link(`Node ${node}`) });
  const dialog = page.getByRole("dialog");
  const press = async (name) => {
    await dialog.getByRole("button", { name, exact: true }).click();
    await dialog.waitFor({ state: "detached" });
  };
  const makeDirectory = async (name) => {
    await link("Files").click();
    page.once("dialog", (prompt) => prompt.accept(name));
    await button("New directory").click();
    await link(`${name}/`).click();
    await shows("An empty directory");
  };

  await page.goto(url);
  await page.locator(".role.leader").waitFor();
  const loaded = await page.evaluate(() => performance.getEntriesByType("resource").map((entry) => entry.toJSON()));
  const bytes = loaded.filter(({ name }) => name.includes("/ui/")).reduce((sum, file) => sum + file.decodedBodySize, 0);
  console.log(`${bytes} bytes; the cluster's state after ${Math.round(loaded.find(({ name }) => name.endsWith("/v1/cluster")).responseEnd)} ms`);
  assert.ok(bytes < 300_000);
  assert.ok(loaded.every(({ name }) => new URL(name).hostname === "127.0.0.1"));
  for (let from = 0; from < 2500; from += 500) {
    const operations = Array.from({ length: 500 }, (_, i) => ({ op: "create", parents: true, path: `/many/file-${10_000 + from + i}` }));
    await post(`${url}/v1/batch`, { operations });
  }
  await row(3).getByText(/\d:\d\d:\d\d/).waitFor();
  await view("1-cluster");

  await makeDirectory("plans & pictures");
  const drop = async () => {
    for (const type of ["dragEnter", "dragOver", "drop"]) {
      await devtools.send("Input.dispatchDragEvent", { type, x: 600, y: 400, data: { items: [], files: [resolve("project")], dragOperationsMask: 1 } });
    }
  };
  await drop();
  await shows("3 of 3 files");
  await press("Close");

  await page.route("**/plan.txt", (route) => route.fulfill({ status: 507, json: { code: "EDQUOT", detail: "no room" } }));
  await drop();
  await button("Replace 2 existing").click();
  await shows("2 of 3 files");
  await shows("plan.txt: no room");
  await press("Close");
  await page.unroute("**/plan.txt");
  await link("project/").click();
  await link("plan.txt").waitFor();
  await view("2-files");

  await link("logo.svg").click();
  assert.match(await page.getByAltText("logo.svg").getAttribute("src"), /^data:/);
  await page.getByLabel("New name or path").fill("/logo.svg");
  await press("Move");
  await button("About drafts").click();
  page.once("dialog", (question) => question.accept());
  await press("Delete");
  await shows("Entries: 1");
  await link("plan.txt").click();
  await page.getByText("Change attributes").click();
  await page.getByLabel("mode", { exact: true }).fill("0600");
  await button("Change").click();
  await shows("0600 root:root");
  await page.getByLabel("Extended attribute").fill("user.state");
  await page.getByLabel("Value").fill("approved");
  await button("Set").click();
  await shows("approved");
  const [download] = await Promise.all([page.waitForEvent("download"), button("Download").click()]);
  assert.equal(readFileSync(await download.path(), "utf8"), PLAN);
  await press("Close");
  await post(`${url}/v1/locks/plans%20%26%20pictures`, { owner: "nightly job", timeoutSeconds: 600 });
  await link("plan.txt").click();
  await shows("Move the reports");
  await shows("exclusive, by nightly job");
  assert.equal(await page.title(), "Metroon", "stored content ran");
  await view("3-file");
  await press("Close");

  await link("Files").click();
  await link("logo.svg").waitFor();
  await link("many/").click();
  await shows("Entries: 1,000 and more");
  await page.getByRole("region", { name: "Entries" }).press("End");
  await shows(/Entries: 2,\d00/);
  assert.ok((await page.locator(".entry").count()) < 100, "only visible rows are drawn");
  await page.getByLabel("Find a name here").fill("12499");
  await link("file-12499").waitFor();

  await link("Cluster").click();
  await button("Switch to Raft").click();
  await dialog.waitFor();
  await view("4-engine");
  await press("Switch to Raft");
  await shows("with the engine raft");

  await link("Consistency").click();
  await page.getByLabel("Write every second").check();
  await page.locator("td.fresh").nth(11).waitFor();
  await page.getByRole("columnheader", { name: /Node [12], follower/ }).last().getByRole("button").click();
  const level = (name) => page.getByRole("row", { name: new RegExp(`^${name}`) });
  await level("linearizable").locator(".refused").first().waitFor();
  await level("stale").getByText(/ s old/).first().waitFor();
  await level("at-least").locator(".refused").first().waitFor();
  await view("5-cut-off");
  await level("linearizable").locator(".fresh").nth(2).waitFor();

  await link("Cluster").click();
  if ((await row(3).locator(".role").innerText()) !== "leader") {
    await row(3).getByRole("button", { name: "Make leader" }).click();
    await press("Make node 3 the leader");
  }
  await row(3).locator(".role.leader").waitFor();
  process.kill(Number(pid), "SIGKILL");
  await shows("This page uses");
  await shows("Node 3 doesn't answer.");
  await row(1).or(row(2)).locator(".role.leader").first().waitFor();
  await view("6-leader-killed");
  await makeDirectory("afterwards");
  await link("Cluster").click();
  assert.ok(await row(3).getByRole("button", { name: "Remove" }).isDisabled());
  await page.goto(await link("Node 1").getAttribute("href"));
  await row(3).getByRole("button", { name: "Make learner" }).click();
  await press("Make node 3 a learner");
  await row(3).getByRole("button", { name: "Make voter" }).waitFor();
  await row(3).getByRole("button", { name: "Remove" }).click();
  await press("Remove node 3");
  await shows("Node 3 is no longer a member.");
});
