// Needs: site, chromium
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import type { Browser, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, expect, it } from "vitest";
import { HANG_MS } from "../../runtime/testing/hang.ts";
import { launchChromium } from "../browser/chromium.ts";
import { repositoryRoot } from "../machine.ts";

const SITE = join(repositoryRoot, "site");
/** GitHub Pages serves a project below its name. */
const BASE = "/gpumesh/";
/** No server listens there: the test answers the browser's requests with the built files. */
const ADDRESS = `http://localhost${BASE}`;

let browser: Browser | undefined;
let page: Page;
const errors: string[] = [];

beforeAll(async () => {
  // The build fails for a broken link. With vitest's NODE_ENV, it would be a build for development.
  const env = { ...process.env, NODE_ENV: "production", SITE_BASE: BASE };
  await promisify(execFile)("npm", ["run", "build"], { cwd: SITE, env });
  browser = await launchChromium();
  page = await browser.newPage({ viewport: { width: 390, height: 800 } });
  page.setDefaultTimeout(HANG_MS);
  page.on("pageerror", ({ message }) => errors.push(message));
  page.on("console", (message) => message.type() === "error" && errors.push(message.text()));
  await page.route("**", (route) => {
    const url = route.request().url();
    if (url.startsWith(ADDRESS))
      return route.fulfill({ path: join(SITE, "dist", url.slice(ADDRESS.length)) });
    errors.push(`a request for ${url}`);
    return route.abort();
  });
});
afterEach(() => expect(errors.splice(0)).toEqual([]));
afterAll(() => browser?.close());

it.each([
  ["how do I add a user", "operating/users.html"],
  ["--env-file", "jobs/secrets.html"],
  ["restore a backup", "operating/backup.html"],
  ["hyperparamter sweep", "jobs/sweeps.html"],
  ["pass a token", "jobs/secrets.html"],
  ["api key", "jobs/secrets.html"],
  ["open ports", "operating/networks.html"],
  ["why is my job pending", "jobs/debugging.html"],
  ["kill a job", "jobs/submitting.html"],
  ["pip install requirements", "jobs/setup.html"],
  ["shut down idle VMs", "operating/pools.html"],
  ["slack me when done", "operating/monitoring.html"],
])("finds the guide for %j among the first three results", async (query, guide) => {
  await open("index.html");
  await page.getByRole("button", { name: "Search" }).click();
  await page.getByRole("searchbox").fill(query);
  const results = page.locator("a.result");
  await results.first().waitFor();
  const links = await Promise.all((await results.all()).map((result) => result.getAttribute("href")));
  expect(links.slice(0, 3).map((link) => link?.split("#")[0])).toContain(BASE + guide);
});

it.each(["index.html", "concepts.html", "from-slurm.html", "internals/fencing.html"])(
  "fits %s on a phone",
  async (path) => {
    await open(path);
    expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(390);
  },
);

it("draws diagrams, and begins the sidebar with the quickstart", async () => {
  await open("concepts.html");
  await page.locator(".mermaid svg").getByText("terminating").waitFor();
  expect(await page.locator(".VPSidebar a").first().getAttribute("href")).toBe(`${BASE}quickstart.html`);
});

async function open(path: string): Promise<void> {
  await page.goto(ADDRESS + path);
  await page.waitForFunction("document.querySelector('#app').__vue_app__ !== undefined");
  // The search box would begin with the last query.
  await page.evaluate("sessionStorage.clear()");
}
