import { execFileSync, spawn, spawnSync, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import axe from "axe-core";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { TestMesh } from "../harness/test-mesh.ts";
import { writeFakeNvidiaSmi } from "../peers/fake-nvidia-smi.ts";
import { samplePath } from "../peers/nvidia-smi/samples.ts";
import { cliProgram } from "../programs.ts";
import { launchChromium } from "./chromium.ts";

const hostile = "<img src=x onerror=alert(1)><script>alert(2)</script>";
/** A folder for pictures of all pages. */
const pictures = process.env["GPUMESH_TEST_PICTURES"];
const folder = mkdtempSync(join(tmpdir(), "gm-page-"));
/** Nodes send their readings every 5 s. */
const PATIENT = { timeout: 60_000 };
let mesh: TestMesh;
let dashboard: ChildProcess;
let browser: Browser;
let link = "";

beforeAll(async () => {
  // Of each node's two GPUs, the second is idle.
  const busy = readFileSync(samplePath("xml/nvidia-k8stest-mock-qx-a100-healthy.xml"), "utf8");
  const xml = join(folder, "gpus.xml");
  writeFileSync(
    xml,
    busy.replace(/(.*<gpu_util>)50/s, (_, before: string) => `${before}0`),
  );
  await writeFakeNvidiaSmi(folder, { xml });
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
  nodes: "draining",
  pools: "joined by hand",
  usage: "By week",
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
      if (pictures !== undefined) {
        const name = `${place.replace("/", "-") || "overview"}-${viewport.width}-${colorScheme}.png`;
        await page.screenshot({ path: join(pictures, name), fullPage: true });
      }
      for (const fault of await faultsOf(page)) troubles.push(`${place}: ${fault}`);
    }
    expect(troubles).toEqual([]);
    await context.close();
  });
});

it("the overview names the holder of an idle GPU, and counts as the CLI does", async () => {
  await expect.poll(async () => (await mesh.client.status()).gpuActivity?.idle, PATIENT).toBe(1);
  const page = await browser.newPage();
  await page.goto(link);
  const { submittedBy } = await mesh.client.job(1);
  await expect
    .poll(() => firstRow(page, "Idle GPUs"), PATIENT)
    .toEqual(["1", "train", submittedBy, "1", expect.stringContaining("ago")]);
  const status = cli("status");
  expect(status).toContain(`${await tile(page, "GPUs allocated")} of 4 used`);
  expect(status).toContain(`${await tile(page, "GPUs computing")} computing, 1 idle`);
  await page.getByRole("button", { name: "user" }).click();
  await page.reload();
  await page.getByRole("button", { name: "user", pressed: true }).waitFor();
  await page.close();
});

it("a node's readings and timeline, and the idle share, are those of the CLI", async () => {
  await expect.poll(async () => (await mesh.client.usage([]))[0]?.idleShare, PATIENT).toBe(0.5);
  const node = (await mesh.client.job(1)).attempts[0]?.parts[0]?.node ?? "";
  const page = await browser.newPage();
  await page.goto(`${link}#/node/${node}`);
  await page.getByTitle(/job 1 train .*\sGPU 0, 1 /).waitFor();
  expect(cli("node", "history", node)).toMatch(/^0[-,]1 +1 +train /m);
  const [utilization, , power, heat = ""] = (await firstRow(page, "Utilization")).slice(3);
  expect(cli("node", "show", node)).toMatch(
    new RegExp(`^0 +${utilization} .* ${power} +${heat.replace("°", "")}`, "m"),
  );
  await page.getByRole("link", { name: "Usage" }).click();
  expect(cli("usage", "--by", "user")).toContain(` ${await tile(page, "Idle")}\n`);
  await page.close();
});

it("the overview gets the findings of gpumesh doctor", async () => {
  const page = await browser.newPage();
  const reply = page.waitForResponse(/ListFindings$/);
  await page.goto(link);
  const { findings } = (await (await reply).json()) as { readonly findings: readonly object[] };
  expect(findings).not.toEqual([]);
  // Its exit code depends on the findings.
  const { stdout } = spawnSync(process.execPath, [
    cliProgram,
    "--context",
    mesh.contextDir,
    "doctor",
    "-o",
    "json",
  ]);
  expect(JSON.parse(stdout.toString())).toEqual({ findings });
  await page.close();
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
  await page.getByLabel("Filter").fill("LOSS=2");
  await expect.poll(() => page.getByLabel("Output", { exact: true }).textContent()).toBe("loss=2");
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
  await page.getByRole("button", { name: "Submit again" }).click();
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
  await page.goto(link);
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

function cli(...words: readonly string[]): string {
  return execFileSync(process.execPath, [cliProgram, "--context", mesh.contextDir, ...words], {
    encoding: "utf8",
  });
}

function tile(page: Page, title: string): Promise<string> {
  return page.locator(`.tiles dt:text-is("${title}") + dd`).innerText();
}

/** The cells of the first row of the table that has this column. */
function firstRow(page: Page, column: string): Promise<readonly string[]> {
  return page.locator(`table:has(th:text-is("${column}")) tbody tr:first-child td`).allTextContents();
}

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
