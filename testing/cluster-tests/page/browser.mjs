// What the scenarios share: Chromium, numbered screenshots, and the checks that every view must pass.
import { strict as assert } from "node:assert";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { chromium } from "playwright-core";

const axe = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");

/** Runs `scenario` in a new browser, and fails if the page reports an error. `settings` are those of Playwright's context. */
export async function inBrowser(pictures, settings, scenario) {
  const browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium", args: ["--no-sandbox"] });
  const context = await browser.newContext({ viewport: { width: 1280, height: 860 }, locale: "en-US", ...settings });
  context.setDefaultTimeout(60_000);
  const page = await context.newPage();
  const devtools = await context.newCDPSession(page);
  const errors = [];
  page.on("pageerror", (error) => errors.push(String(error)));
  // The browser itself reports refused requests, and those to a dead node.
  page.on("console", (message) => message.type() === "error" && !message.text().startsWith("Failed to load resource") && errors.push(message.text()));

  /** Takes a screenshot, and fails on serious findings of axe. */
  const view = async (name) => {
    await page.screenshot({ path: join(pictures, `${name}.png`), animations: "disabled" });
    if (await page.evaluate(() => window.axe === undefined)) {
      // Through the debugger, since the page's policy allows no other scripts.
      await devtools.send("Runtime.evaluate", { expression: axe });
    }
    const { violations } = await page.evaluate(() => window.axe.run({ resultTypes: ["violations"] }));
    const serious = violations.filter(({ impact }) => ["serious", "critical"].includes(impact));
    assert.deepEqual(serious.map(({ id, nodes }) => `${id}: ${nodes.map((node) => node.html).join(" ")}`), [], name);
    console.log(`${name} after ${Math.round(process.uptime())} s`);
  };
  const link = (name) => page.getByRole("link", { name, exact: true });
  const button = (name) => page.getByRole("button", { name, exact: true });

  try {
    await scenario({ page, devtools, view, link, button });
    assert.deepEqual(errors, []);
  } catch (failure) {
    await page.screenshot({ path: join(pictures, "failed.png") });
    console.error([...new Set(errors)].join("\n"));
    throw failure;
  } finally {
    await browser.close();
  }
}

/** Sends JSON as another client would, and returns the answer. */
export async function post(url, body, headers = {}) {
  const answer = await fetch(url, { method: "POST", body: JSON.stringify(body), headers: { "Content-Type": "application/json", Prefer: "wait=30", ...headers } });
  const text = await answer.text();
  assert.ok(answer.ok, text);
  return JSON.parse(text || "{}");
}
