// Adds users while the page is open, and signs in with the keyboard: on a phone, in the dark, with German settings.
// Arguments: URL of a node, a directory for the pictures, a password for root.
import { strict as assert } from "node:assert";
import { readFileSync } from "node:fs";
import { inBrowser, post } from "./browser.mjs";

const [url, pictures, password] = process.argv.slice(2);
const phone = { viewport: { width: 390, height: 800 }, colorScheme: "dark", locale: "de-DE", timezoneId: "Asia/Kathmandu" };

await inBrowser(pictures, phone, async ({ page, view, link, button }) => {
  const shows = (text) => page.getByText(text).first().waitFor();
  const signIn = async (user, secret) => {
    await page.getByLabel("User").fill(user);
    await page.keyboard.press("Tab");
    await page.keyboard.insertText(secret);
    await page.keyboard.press("Enter");
  };

  await page.goto(`${url}/#/files`);
  await post(`${url}/v1/users`, { name: "root", password });
  const root = { Authorization: `Basic ${btoa(`root:${password}`)}` };
  await post(`${url}/v1/users`, { name: "ada", password: "schöne Grüße" }, root);
  const attributes = { mode: "0600", mtime: "2026-03-01T00:00:00Z" };
  await post(`${url}/v1/transactions`, { do: [{ op: "write", path: "/secret", content: btoa("for root"), attributes }] }, root);

  await signIn("ada", "a wrong one");
  await shows("not accepted");
  await view("7-sign-in");
  await signIn("ada", "schöne Grüße");
  await link("secret").press("Enter");
  await page.getByRole("dialog").getByText("01.03.2026, 05:45").waitFor();
  await shows("only superusers");
  await page.getByRole("dialog").locator(".failure", { hasText: "/secret" }).waitFor();
  await page.keyboard.press("Escape");
  await button("Sign out").press("Enter");

  await signIn("", (await post(`${url}/v1/tokens`, {}, root)).token);
  const chooser = page.waitForEvent("filechooser");
  await link("secret").waitFor();
  await button("Upload").press("Enter");
  await (await chooser).setFiles({ name: "note", mimeType: "text/plain", buffer: Buffer.from("signed in") });
  await shows("1 of 1 files");
  await button("Close").click();
  await link("secret").click();
  await shows("root: write /secret");
  const [download] = await Promise.all([page.waitForEvent("download"), button("Download").click()]);
  assert.equal(readFileSync(await download.path(), "utf8"), "for root");
  await view("8-last-changes");
  await button("Close").click();

  // The other nodes accept the login too.
  await link("Consistency").click();
  await page.locator("td.fresh").nth(6).waitFor();
  await view("phone-consistency");
  await link("Cluster").click();
  await page.locator(".u-legend").first().waitFor();
  await view("phone-cluster");
  assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), "the page is wider than the phone");
});
