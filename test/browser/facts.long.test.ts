// Needs: chromium
// Covers: dashboard
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, expect, it } from "vitest";
import { DataFolder } from "../../daemon/setup/data-folder.ts";
import { writeFakeGpus } from "../../daemon/setup/fake-gpus.ts";
import { cliProgram } from "../../package/programs.fixture.ts";
import { TestMesh } from "../harness/test-mesh.ts";
import { launchChromium } from "./chromium.ts";
import { startDashboard, type Dashboard } from "./dashboard.ts";

// The page and the CLI say the same. The last test kills a node. With PICTURES=FOLDER, it saves screenshots there.

const PATIENT = { timeout: 60_000 };
const HOUR_MS = 3_600_000;
let mesh: TestMesh;
let dashboard: Dashboard;
let browser: Browser;
let page: Page;
/** A follower, and its job. A job is paused for as long as it has run, so it starts before all tests. */
let follower = "";
let train = 0;
let others: readonly string[] = [];

beforeAll(async () => {
  mesh = await TestMesh.start({
    daemons: 3,
    slots: 4,
    beforeStart: (daemon) => writeFakeGpus(new DataFolder(daemon.folder), 2),
  });
  follower = (await mesh.leader()).name === "n3" ? "n2" : "n3";
  others = ["n1", "n2", "n3"].filter((name) => name !== follower);
  await mesh.client.drain(others);
  train = await mesh.submit({ name: "train", gpusPerNode: 1, command: "sleep 600" });
  await mesh.inState(train, "running");
  await mesh.client.resume(others);
  [dashboard, browser] = await Promise.all([startDashboard(mesh.contextDir), launchChromium()]);
  page = await browser.newPage();
});

afterAll(async () => {
  await browser?.close();
  dashboard?.stop();
  await mesh?.stop();
});

it("a held job or sweep is held, and a queued job has its time limit", async () => {
  const id = await mesh.submit({ name: "later", hold: true, time: "45m", slotsPerNode: 1, command: "true" });
  await expectPage(`job/${id}`, /later held/, /Time limit\s+45m/);
  expect(await cli("job", "show", String(id))).toMatch(/^time limit +45m$/m);

  const job = { command: "true", slotsPerNode: 1, begin: new Date(Date.now() + HOUR_MS).toISOString() };
  const sweep = await mesh.client.createSweep(
    JSON.stringify({ name: "grid", parameters: { LR: { values: [1, 2] } }, job }),
  );
  if (sweep.kind === "faults") throw new Error(JSON.stringify(sweep.faults));
  await mesh.client.holdJob(sweep.jobId);
  await expectPage("jobs", /grid\s*sweep\s+held\s/, /later\s+held\s/, `gpumesh job release ${sweep.jobId}`);
  expect(await cli("sweep", "list")).toContain("held by admin");
});

it("the overview's failures lead to an array that has failed tasks and has not ended", async () => {
  const command = "test $GPUMESH_ARRAY_INDEX = 1 && sleep 600";
  const array = await mesh.client.submit(JSON.stringify({ name: "mixed", slotsPerNode: 1, command }), {
    array: "0-1",
  });
  if (array.kind === "faults") throw new Error(JSON.stringify(array.faults));
  await page.goto(`${dashboard.link}#/`);
  await page.getByRole("link", { name: "see failures" }).click(PATIENT);
  await expectPage("jobs?state=failed", /mixed\s*array/, /failed 1\s/);
  await mesh.client.cancel(array.jobId);
  await mesh.client.wait(array.jobId);
});

it("drained nodes take no jobs, and a reserved node is not free", async () => {
  const [empty = "", reserved = ""] = others;
  await mesh.client.drain([empty, follower], { reason: "bad riser", deadlineAfterMs: HOUR_MS });
  await mesh.client.reserve([reserved], { forWhom: ["admin"], untilMs: Date.now() + HOUR_MS });
  await expectPage("pool/default", "1 of 3 nodes take jobs", /default\s+drained\s/);
  await expectPage(`node/${follower}`, `${follower} draining`, "its jobs are requeued at ", "healthy");
  await expectPage(`node/${reserved}`, `${reserved} reserved`, /reserved until .* for admin/);
  const [pools, nodes] = await Promise.all([cli("pool", "list"), cli("node", "list")]);
  expect(pools).toMatch(/^default +3 +1 /m);
  expect(nodes).toMatch(new RegExp(`^${empty} +draining .* bad riser$`, "m"));
  expect(nodes).toMatch(new RegExp(`^${follower} +draining .* its jobs are requeued at `, "m"));
  expect(nodes).toMatch(new RegExp(`^${reserved} +idle .* reserved until \\S+ for admin$`, "m"));

  await mesh.client.resume([empty]);
  await expectPage(`node/${empty}`, `${empty} idle`, /takes jobs.*drained by admin: bad riser/s);
});

it("a lost voter has unknown GPUs and a paused job, and no further voter may fail", async () => {
  await expectPage("settings", "tolerates 1 voter failure");
  await mesh.daemon(follower).killNode();
  await expectPage(
    `node/${follower}`,
    `${follower} lost`,
    "no heartbeat since ",
    /\spaused\s/,
    `node ${follower} is lost`,
  );
  expect(await page.locator('td[data-title="Health"]').allTextContents()).toEqual(["unknown", "unknown"]);
  const shown = await cli("node", "show", follower);
  expect(shown).toMatch(new RegExp(`^${train} +train +running `, "m"));
  expect(shown.match(/^\d .*A100.* unknown/gm)).toHaveLength(2);
  expect(shown).toMatch(/: no heartbeat since [\dT:-]+Z\n/);
  await expectPage("jobs", /train\s+paused\s/);
  await expectPage("", "1 idle, 1 lost, 1 reserved", "?");
  await expectPage("settings", "tolerates no further voter failure");
  expect(await cli("mesh", "voters")).toContain("tolerates no further voter failure");
});

/** Opens the page, and waits until it has all of these texts. */
async function expectPage(place: string, ...texts: readonly (string | RegExp)[]): Promise<void> {
  await page.goto(`${dashboard.link}#/${place}`);
  for (const text of texts) await expect.poll(() => page.locator("main").innerText(), PATIENT).toMatch(text);
  const folder = process.env["PICTURES"];
  for (const width of folder === undefined ? [] : [390, 1280]) {
    await page.setViewportSize({ width, height: 800 });
    await page.screenshot({
      path: join(folder ?? "", `${place.replaceAll(/\W/g, "-")}-${width}.png`),
      fullPage: true,
    });
  }
}

/** The command's stdout and stderr. */
async function cli(...words: readonly string[]): Promise<string> {
  const { stdout, stderr } = await promisify(execFile)(process.execPath, [
    cliProgram,
    "--context",
    mesh.contextDir,
    ...words,
  ]);
  return stdout + stderr;
}
