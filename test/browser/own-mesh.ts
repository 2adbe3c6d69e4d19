import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Browser, BrowserContext, Page } from "playwright-core";
import { afterAll, beforeAll, expect, onTestFinished } from "vitest";
import { TestMesh } from "../harness/test-mesh.ts";
import { launchChromium } from "./chromium.ts";
import { startDashboard, type Dashboard } from "./dashboard.ts";

// For test files that drain nodes or stop daemons. With PICTURES=FOLDER, they save screenshots there.

const TOMORROW = new Date(Date.now() + 86_400_000).toISOString();
export const PHONE = { width: 390, height: 844 };
export let mesh: TestMesh;
let dashboard: Dashboard;
let browser: Browser;

export function useOwnMesh(daemons: number): void {
  beforeAll(async () => {
    [mesh, browser] = await Promise.all([
      TestMesh.start({ daemons, slots: 1, beforeStart: (daemon) => daemon.configure({ httpPort: 7481 }) }),
      launchChromium(),
    ]);
    dashboard = await startDashboard(mesh.contextDir);
  });

  afterAll(async () => {
    await browser?.close();
    dashboard?.stop();
    await mesh?.stop();
  });
}

/** The pages show a new job, and then another: they have not only read once, but go on reading. */
export async function expectLive(pages: readonly Page[], name: string): Promise<void> {
  for (const job of [`${name}-1`, `${name}-2`]) {
    await submitWaiting(job);
    const begunMs = performance.now();
    const waitForJob = async (page: Page): Promise<number> => {
      await page.getByRole("link", { name: job }).waitFor({ timeout: 20_000 });
      return Math.round(performance.now() - begunMs);
    };
    console.log(`Until the page shows ${job}: ${(await Promise.all(pages.map(waitForJob))).join(", ")} ms`);
  }
  for (const page of pages) expect(await page.locator("[role=alert], .stall").count()).toBe(0);
}

export function submitWaiting(name: string, more: object = {}): Promise<number> {
  return mesh.submit({ name, slotsPerNode: 1, command: "true", begin: TOMORROW, ...more });
}

export async function newContext(): Promise<BrowserContext> {
  const context = await browser.newContext({ ignoreHTTPSErrors: true });
  onTestFinished(() => context.close());
  return context;
}

/** Also returns the texts of the page's dialogs, and the names of its calls that have a request id. */
export async function open(
  place: string,
  answer: "accept" | "dismiss" = "accept",
): Promise<{ page: Page; dialogs: readonly string[]; changes: readonly string[] }> {
  const page = await (await newContext()).newPage();
  const [dialogs, changes]: [string[], string[]] = [[], []];
  page.on("dialog", (dialog) => (dialogs.push(dialog.message()), void dialog[answer]()));
  page.on("request", (request) => {
    if (request.postData()?.includes("requestId")) changes.push(request.url().replace(/.*\//, ""));
  });
  await page.goto(`${dashboard.link}#/${place}`);
  return { page, dialogs, changes };
}

export async function delay(page: Page, calls: RegExp, ms: number): Promise<void> {
  await page.route(calls, (route) => sleep(ms).then(() => route.continue()));
}

export function press(page: Page, name: string): Promise<void> {
  return page.getByRole("button", { name, exact: true }).click();
}

export async function logIn(page: Page, token: string): Promise<void> {
  await page.getByLabel("Token").fill(token);
  await page.keyboard.press("Enter");
}

export async function takePictures(page: Page, name: string): Promise<void> {
  const folder = process.env["PICTURES"];
  if (folder === undefined) return;
  for (const size of [{ width: 1280, height: 800 }, PHONE]) {
    await page.setViewportSize(size);
    await page.screenshot({ path: join(folder, `${name}-${size.width}.png`) });
  }
}
