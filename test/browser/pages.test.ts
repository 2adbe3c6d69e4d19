import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import axe from "axe-core";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { TestMesh } from "../cluster/test-mesh.ts";
import { writeFakeNvidiaSmi } from "../peers/fake-nvidia-smi.ts";
import { samplePath } from "../peers/nvidia-smi/samples.ts";
import { cliProgram } from "../programs.ts";
import { launchChromium } from "./chromium.ts";

const hostile = "<img src=x onerror=alert(1)><script>alert(2)</script>";
const folder = mkdtempSync(join(tmpdir(), "gm-page-"));
let mesh: TestMesh;
let dashboard: ChildProcess;
let browser: Browser;
let link = "";

beforeAll(async () => {
  await writeFakeNvidiaSmi(folder, { xml: samplePath("xml/nvidia-k8stest-mock-qx-a100-healthy.xml") });
  const environment = (): Record<string, string> => ({ PATH: `${folder}:${process.env["PATH"] ?? ""}` });
  mesh = await TestMesh.start({
    daemons: 2,
    slots: 4,
    environment,
    beforeStart: (daemon) => daemon.configure({ httpPort: 7481 }),
  });
  const says = `for loss in 3 2 1; do echo "loss=$loss"; done; echo '${hostile}'`;
  await mesh.inState(await submit("train", 1, `${says}; echo '${hostile}' >&2; sleep 600`), "running");
  await submit("waits", 2, "true");
  const sweep = {
    name: "search",
    parameters: { LR: { values: [0.1, 0.01] } },
    job: { ...task("true"), slotsPerNode: 1 },
  };
  await mesh.client.createSweep(JSON.stringify(sweep));
  dashboard = spawn(process.execPath, [cliProgram, "--context", mesh.contextDir, "dashboard"]);
  const [line] = (await once(dashboard.stdout ?? dashboard, "data")) as [Buffer];
  link = line.toString().trim();
  browser = await launchChromium();
});

afterAll(async () => {
  await browser?.close();
  dashboard?.kill();
  await mesh?.stop();
  rmSync(folder, { recursive: true, force: true });
});

/** What each page has to show, by its place. */
const pages = {
  "": "of 4 GPUs in use",
  "job/1": "loss=1",
  "job/2": "What each node lacks",
  "node/n1": "became ",
  "pool/default": "take jobs",
  "sweep/3": "0.01",
  mesh: "Voters",
};

describe.each(["light", "dark"] as const)("in %s colours", (colorScheme) => {
  it.each([
    ["a desk", { width: 1280, height: 800 }],
    ["a phone", { width: 390, height: 844 }],
  ])("each page is whole and accessible on %s", async (_, viewport) => {
    const context = await browser.newContext({ viewport, colorScheme });
    const page = await context.newPage();
    const troubles: string[] = [];
    page.on("pageerror", (error) => troubles.push(error.message));
    page.on("console", (message) => message.type() === "error" && troubles.push(message.text()));
    page.on("dialog", (dialog) => (troubles.push(`dialog ${dialog.message()}`), void dialog.dismiss()));
    await page.goto(link);
    for (const [place, text] of Object.entries(pages)) {
      await page.evaluate(`location.hash = "#/${place}"`);
      await page.getByText(text).first().waitFor();
      for (const fault of await faultsOf(page)) troubles.push(`${place}: ${fault}`);
    }
    expect(troubles).toEqual([]);
    await context.close();
  });
});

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
  await page.getByLabel("Only lines with").fill("LOSS=2");
  await expect.poll(() => page.getByLabel("Output", { exact: true }).textContent()).toBe("loss=2");
  expect(await page.getByRole("button", { name: "Cancel job" }).count()).toBe(0);
  await page.getByRole("button", { name: "Log out" }).click();
  await page.getByRole("heading", { name: "Log in" }).waitFor();
});

it("a change is seen without a reload, and a log is only text", async () => {
  const page = await browser.newPage();
  await page.goto(`${link}#/job/1`);
  const log = page.getByLabel("Output", { exact: true });
  await log.getByText(hostile).waitFor();
  expect(await log.locator("*").count()).toBe(0);
  page.on("dialog", (dialog) => void dialog.accept());
  await page.getByRole("button", { name: "Cancel job" }).click();
  await page.getByRole("heading", { name: "cancelled" }).waitFor();
  expect((await mesh.client.job(1)).state).toBe("cancelled");
});

it("the overview shows new jobs by itself", async () => {
  const page = await browser.newPage();
  await page.goto(link);
  const times: number[] = [];
  for (const name of ["alpha", "beta", "gamma", "delta", "omega"]) {
    await submit(name, 2, "true");
    const begun = performance.now();
    await expect.poll(() => page.getByText(name).count(), { interval: 20 }).toBeGreaterThan(0);
    times.push(Math.round(performance.now() - begun));
  }
  console.log(`From a submit until the overview shows the job: ${times.join(", ")} ms`);
});

function task(commandLine: string): object {
  return { customToolkitSettings: { commandLine } };
}

function submit(name: string, nodeCount: number, commandLine: string): Promise<number> {
  return mesh.submit({ name, nodeCount, gpusPerNode: 2, ...task(commandLine) });
}

/** What axe finds serious, and whether the page is wider than the screen. */
async function faultsOf(page: Page): Promise<readonly string[]> {
  await page.evaluate(axe.source);
  const serious = await page.evaluate(async () => {
    const { violations } = await (globalThis as unknown as { axe: typeof axe }).axe.run();
    return violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html}`);
  });
  const extra = await page.evaluate("document.documentElement.scrollWidth - innerWidth");
  return extra === 0 ? serious : [...serious, `it is ${String(extra)} pixels too wide`];
}
