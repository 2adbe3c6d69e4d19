import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import axe from "axe-core";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, onTestFinished } from "vitest";
import {
  sampleDocument,
  sampleUuid,
} from "../../daemon/hardware/nvidia-smi-parser/testing/sample-document.ts";
import { TestMesh } from "../harness/test-mesh.ts";
import { writeFakeNvidiaSmi } from "../peers/fake-nvidia-smi.ts";
import { cliProgram } from "../../package/programs.fixture.ts";
import { launchChromium } from "./chromium.ts";
import { startDashboard, type Dashboard } from "./dashboard.ts";

// The mesh and the browser of pages.test.ts, pages.long.test.ts and the files in cases/. Job 1 runs on the two GPUs of one
// node, job 2 waits for both nodes, and 3 is a sweep. A case leaves these alone, and ends the jobs that it submits.

export const hostile = "<img src=x onerror=alert(1)><script>alert(2)</script>";
const folder = mkdtempSync(join(tmpdir(), "gm-page-"));
/** Nodes send their readings every 5 s. */
export const PATIENT = { timeout: 60_000 };
export let mesh: TestMesh;
let dashboard: Dashboard;
export let browser: Browser;
export let link = "";

beforeAll(async () => {
  // Of each node's two GPUs, the second is idle.
  const gpus = [50, 0].map((percent, index) => ({
    pciBusId: `00000000:0${index + 1}:00.0`,
    uuid: sampleUuid(index),
    elements: {
      minor_number: String(index),
      utilization: `<gpu_util>${percent} %</gpu_util>`,
      gpu_power_readings:
        "<power_draw>180.00 W</power_draw><current_power_limit>400.00 W</current_power_limit>",
    },
  }));
  const xml = join(folder, "gpus.xml");
  writeFileSync(xml, sampleDocument(gpus));
  await writeFakeNvidiaSmi(folder, { xml });
  const environment = (): Record<string, string> => ({ PATH: `${folder}:${process.env["PATH"] ?? ""}` });
  mesh = await TestMesh.start({
    daemons: 2,
    slots: 4,
    environment,
    beforeStart: (daemon) =>
      daemon.configure({ httpPort: 7481, machines: join(daemon.folder, "../machines") }),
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
  dashboard = await startDashboard(mesh.contextDir);
  ({ link } = dashboard);
  browser = await launchChromium();
});

afterAll(async () => {
  await browser?.close();
  dashboard?.stop();
  await mesh?.stop();
  rmSync(folder, { recursive: true, force: true });
});

export function cli(...words: readonly string[]): string {
  return execFileSync(process.execPath, [cliProgram, "--context", mesh.contextDir, ...words], {
    encoding: "utf8",
  });
}

export async function open(place: string): Promise<Page> {
  const page = await browser.newPage();
  onTestFinished(() => page.close());
  await page.goto(`${link}#/${place}`);
  return page;
}

export function column(page: Page, title: string): Promise<readonly string[]> {
  return page.locator(`td[data-title="${title}"]`).allTextContents();
}

export function tile(page: Page, title: string): Promise<string> {
  return page.locator(`.tiles dt:text-is("${title}") + dd`).innerText();
}

/** The cells of the first row of the table that has this column. */
export function firstRow(page: Page, column: string): Promise<readonly string[]> {
  return page.locator(`table:has(th:text-is("${column}")) tbody tr:first-child td`).allTextContents();
}

export function task(commandLine: string): object {
  return { customToolkitSettings: { commandLine } };
}

export function submit(name: string, nodeCount: number, commandLine: string): Promise<number> {
  return mesh.submit({ name, nodeCount, gpusPerNode: 2, ...task(commandLine) });
}

/** The findings of axe, and whether the page is wider than the screen. */
export async function faultsOf(page: Page): Promise<readonly string[]> {
  const hasAxe = await page.evaluate(() => "axe" in globalThis);
  if (!hasAxe) await page.evaluate(axe.source);
  const serious = await page.evaluate(async () => {
    const { violations } = await (globalThis as unknown as { axe: typeof axe }).axe.run();
    return violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html}`);
  });
  const extra = await page.evaluate("document.documentElement.scrollWidth - innerWidth");
  return extra === 0 ? serious : [...serious, `it is ${String(extra)} pixels too wide`];
}
