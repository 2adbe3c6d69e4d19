// Needs: chromium, python
// Covers: dashboard
import type { Page } from "playwright-core";
import { describe, expect, it } from "vitest";
import { accessibilityCases } from "./cases/accessibility.ts";
import { downloadCases } from "./cases/downloads.ts";
import { jobCases } from "./cases/job.ts";
import { browser, cli, faultsOf, hostile, link, mesh, submit, task } from "./site.ts";

describe("colours", () => accessibilityCases({ desk: "light", phone: "dark" }));
describe("job", jobCases);
describe("downloads", () => downloadCases(1));

it("the HTTPS port shows the page to those who have a token, with the buttons of its role", async () => {
  const { url, token } = await mesh.client.createApiToken("viewer", { role: "reader" });
  const page = await browser.newPage({ ignoreHTTPSErrors: true });
  await page.goto(`${url}/#/job/1`);
  const logIn = async (text: string): Promise<void> => {
    await page.getByLabel("Token").fill(text);
    await page.keyboard.press("Enter");
  };
  await logIn("gmt_wrong");
  await page.getByText("the mesh does not know this token").waitFor();
  expect(await faultsOf(page)).toEqual([]);
  await logIn(token);
  await page.getByLabel("Filter").fill("LOSS=2");
  await expect.poll(() => page.getByLabel("stdout", { exact: true }).textContent()).toBe("loss=2");
  expect(await page.getByRole("button", { name: "Cancel job" }).count()).toBe(0);
  await page.getByRole("button", { name: "Log out" }).click();
  await page.getByRole("heading", { name: "Log in" }).waitFor();
  await page.close();
});

it("a link logs in the first browser that opens it, and is no token", async () => {
  const printed = cli("api-token", "create", "guest", "--role", "reader", "--link");
  const [url = "", token = ""] = printed.trim().split("/#link=");
  const open = (): Promise<Page> => browser.newPage({ ignoreHTTPSErrors: true });
  const [first, second] = [await open(), await open()];
  const headers = { authorization: `Bearer ${token}` };
  const asToken = await first.request.post(`${url}/gpumesh.v1.Api/GetMesh`, { headers, data: {} });
  expect(asToken.status()).toBe(401);
  await first.goto(`${url}/#link=${token}`);
  await first.getByText("GPUs in use").waitFor();
  expect(first.url()).toBe(`${url}/#/`);
  await second.goto(`${url}/#link=${token}`);
  await second.getByText("this link was used").waitFor();
  await Promise.all([first.close(), second.close()]);
});

it.each([
  ["mayBeTruncated", "may lack the last lines"],
  ["hasGap", "was dropped at the log limit"],
])("a log with %s says that it is incomplete", async (field, words) => {
  const page = await browser.newPage();
  await page.goto(`${link}#/job/1`);
  await page.getByText("loss=1").first().waitFor();
  const warning = page.getByText(words);
  expect(await warning.count()).toBe(0);
  await page.route(/ReadLog$/, async (route) => {
    const text = (await (await route.fetch()).body()).toString("latin1");
    // The space keeps the length that precedes each message.
    const body = Buffer.from(text.replaceAll(`"${field}":false`, `"${field}": true`), "latin1");
    await route.fulfill({ body });
  });
  await warning.waitFor();
  await page.unrouteAll({ behavior: "wait" });
  await page.close();
});

it("a change is seen without a reload, and a log is only text", async () => {
  const page = await browser.newPage();
  await page.goto(`${link}#/job/1`);
  const log = page.getByLabel("stdout", { exact: true });
  await log.getByText(hostile).waitFor();
  expect(await log.locator("img, script").count()).toBe(0);
  page.on("dialog", (dialog) => void dialog.accept());
  await page.getByRole("button", { name: "Cancel job" }).click();
  await page.getByRole("heading", { name: "cancelled" }).waitFor();
  expect((await mesh.client.job(1)).state).toBe("cancelled");
  await page.getByRole("button", { name: "Rerun" }).click();
  await page.getByRole("heading", { name: /^(?!1 )\d+ train/ }).waitFor();
  await log.getByText("loss=1").waitFor();
  await page.close();
});

it("markup is no job's name, and only text in the parameters of a sweep", async () => {
  const job = { ...task("true"), slotsPerNode: 1 };
  expect((await mesh.client.submit(JSON.stringify({ ...job, name: hostile }))).kind).toBe("faults");
  const sweep = { name: "marked", parameters: { TAG: { values: [hostile] } }, job };
  await mesh.client.createSweep(JSON.stringify(sweep));
  const page = await browser.newPage();
  await page.goto(`${link}#/sweeps`);
  const newest = page.getByRole("row").filter({ has: page.getByText("marked", { exact: true }) });
  await newest.getByRole("link").first().click();
  await page.getByText(hostile).first().waitFor();
  expect(await page.locator("main img, main script").count()).toBe(0);
  await page.close();
});

it("the overview shows new jobs by itself", async () => {
  const page = await browser.newPage();
  const stream = page.waitForResponse(/WatchMesh$/);
  await page.goto(link);
  expect((await stream).ok()).toBe(true);
  const times: number[] = [];
  for (const name of ["alpha", "beta", "gamma", "delta", "omega"]) {
    await submit(name, 2, "true");
    const begun = performance.now();
    await expect.poll(() => page.getByText(name).count(), { interval: 20 }).toBeGreaterThan(0);
    times.push(Math.round(performance.now() - begun));
  }
  console.log(`From a submit until the overview shows the job: ${times.join(", ")} ms`);
});
