// Creates a key on the page. A site of another origin uploads with a form that boto3 has signed, and shows the public image. Then the key is revoked.
// Arguments: URL of a node, a directory for the pictures, the password of the superuser root.
import { strict as assert } from "node:assert";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import { inBrowser } from "./browser.mjs";

const [url, pictures, password] = process.argv.slice(2);
const IMAGE = `<svg xmlns="http://www.w3.org/2000/svg" width="37" height="9"><script>document.documentElement.id = "ran"</script></svg>`;
const SIGN = `
import boto3, json, sys
s3 = boto3.client("s3", endpoint_url=sys.argv[1], aws_access_key_id=sys.argv[2], aws_secret_access_key=sys.argv[3])
s3.create_bucket(Bucket="site", ACL="private")
fields = {"acl": "public-read", "success_action_redirect": sys.argv[4]}
print(json.dumps(s3.generate_presigned_post("site", "up/\${filename}", fields, [{name: value} for name, value in fields.items()])))`;

let html = "";
const server = createServer((_, response) => response.setHeader("Content-Type", "text/html; charset=utf-8").end(html));
await once(server.listen(0, "127.0.0.1").unref(), "listening");
const site = `http://127.0.0.1:${server.address().port}/`;

await inBrowser(pictures, {}, async ({ page, view, link, button }) => {
  await page.goto(url);
  await page.locator("input[name=user]").fill("root");
  await page.locator("input[name=secret]").fill(password);
  await button("Sign in").click();
  await button("Sign out").waitFor();
  await link("S3 keys").click();
  await button("Create a key").click();
  await page.locator("input[name=label]").fill("the site");
  await page.locator("input[name=days]").fill("30");
  await button("Create").click();
  const [endpoint, id, secret] = await Promise.all(["Endpoint", "Access key", "Secret key"].map((name) => page.getByLabel(name).inputValue()));
  await page.getByRole("cell", { name: "the site" }).waitFor();
  await view("s3-keys");

  const env = { PATH: process.env.PATH, HOME: process.cwd(), AWS_EC2_METADATA_DISABLED: "true" };
  const form = JSON.parse(execFileSync("python3", ["-c", SIGN, endpoint, id, secret, site], { env }));
  const image = `${endpoint}/site/up/a%20%C3%A4.svg`;
  const hidden = Object.entries(form.fields).map(([name, value]) => `<input type="hidden" name="${name}" value="${value}">`);
  html = `<img src="${image}"><form action="${form.url}" method="post" enctype="multipart/form-data">
    ${hidden.join("")}<input type="file" name="file"><input type="submit" name="submit"></form>`;
  const visitor = await page.context().newPage();
  const upload = async () => {
    await visitor.goto(site);
    await visitor.locator("[name=file]").setInputFiles({ name: "a ä.svg", mimeType: "image/svg+xml", buffer: Buffer.from(IMAGE) });
    const [answer] = await Promise.all([visitor.waitForResponse(form.url), visitor.locator("[name=submit]").click()]);
    return answer.status();
  };
  assert.equal(await upload(), 303);
  await visitor.waitForURL(/bucket=site/);
  assert.equal(await visitor.locator("img").evaluate((shown) => shown.naturalWidth), 37);
  await visitor.goto(image);
  assert.deepEqual(await visitor.evaluate(() => [document.documentElement.tagName, document.documentElement.id]), ["svg", ""]);

  await page.bringToFront();
  const chosen = { accessKeyId: "OLDKEY", secretAccessKey: "an old secret", label: "the old app" };
  const made = await page.request.post(new URL("/v1/s3/keys", url).href, { data: chosen, headers: { Authorization: `Basic ${btoa(`root:${password}`)}` } });
  assert.equal(made.status(), 201);
  await button(`Revoke ${id}`).click();
  await button("Revoke").click();
  await page.getByRole("cell", { name: chosen.label, exact: true }).waitFor();
  await button("Revoke OLDKEY").click();
  await button("Revoke").click();
  await page.getByText("No keys.").waitFor();
  await visitor.bringToFront();
  assert.equal(await upload(), 403);
});
