// Needs: chromium
// Covers: dashboard
import { describe, expect, it } from "vitest";
import {
  delay,
  expectLive,
  mesh,
  open,
  PHONE,
  press,
  submitWaiting,
  takePictures,
  useOwnMesh,
} from "./own-mesh.ts";

const PATIENT = { timeout: 30_000 };

useOwnMesh(2);

describe("a button", () => {
  it("adds two hours once, after a double click with 400 ms of latency and after a lost reply", async () => {
    const id = await submitWaiting("extended", { time: "1h" });
    const { page, dialogs } = await open(`job/${id}`);
    const save = page.getByRole("button", { name: "Save" });
    const readLimit = async (): Promise<number> =>
      (JSON.parse((await mesh.client.job(id)).specJson) as { maxRunSeconds: number }).maxRunSeconds;
    const fillForm = async (): Promise<void> => {
      await press(page, "Update");
      await page.getByLabel("Time limit").fill("+2h");
    };
    await delay(page, /Api\/(?!WatchMesh)/, 400);
    await fillForm();
    await save.dblclick();
    await page.keyboard.press("Enter");
    await save.waitFor({ state: "hidden" });
    expect(await readLimit()).toBe(3 * 3_600);

    await page.route(/ChangeJob$/, (route) => route.fetch().then(() => route.abort()), { times: 1 });
    await fillForm();
    await save.click();
    await expect.poll(() => dialogs, PATIENT).toEqual([expect.stringContaining("cannot be reached")]);
    await save.click();
    await save.waitFor({ state: "hidden" });
    expect(await readLimit()).toBe(5 * 3_600);
  });

  it("ignores the second click of a double click, when Hold has become Release", async () => {
    const id = await submitWaiting("held");
    const { page, changes } = await open(`job/${id}`);
    await press(page, "Hold");
    await page.getByRole("button", { name: "Release" }).hover();
    await page.mouse.down({ clickCount: 2 });
    await page.mouse.up({ clickCount: 2 });
    await press(page, "Cancel job");
    await mesh.inState(id, "cancelled");
    expect(changes).toEqual(["ChangeJob", "CancelJob"]);
  });

  it("acts on the ticked jobs that are shown, and counts them, with the list delayed by 1.5 s", async () => {
    const ids = [await submitWaiting("tick-a"), await submitWaiting("tick-b"), await submitWaiting("tick-c")];
    const [a, b, c] = ids.map((id) => `Select ${id}`) as [string, string, string];
    const listHeld = (): Promise<boolean[]> =>
      Promise.all(ids.map(async (id) => Boolean((await mesh.client.job(id)).heldBy)));
    const { page } = await open("jobs?q=tick-");
    await page.getByLabel(a).check();
    await page.getByText("1 selected").waitFor();
    await delay(page, /SearchJobs$/, 1_500);
    await page.getByLabel(b).check();
    await page.getByLabel(a).uncheck();
    await press(page, "Hold");
    await expect.poll(listHeld, PATIENT).toEqual([false, true, false]);

    await page.setViewportSize(PHONE);
    await page.getByLabel("Select all").check();
    await page.getByLabel("Filter by").fill("tick-c");
    await page.getByText("2 not shown").waitFor();
    expect(await page.getByLabel(c).isChecked()).toBe(true);
    await takePictures(page, "selection");
    await press(page, "Hold 1 of 3");
    await expect.poll(listHeld, PATIENT).toEqual([false, true, true]);
  });

  it("names the jobs that a cancel ends too, in the CLI's words, before it cancels", async () => {
    const id = await submitWaiting("first");
    const second = await submitWaiting("second", { after: [`afterok:${id}`] });
    const { page, dialogs } = await open(`job/${id}`, "dismiss");
    await press(page, "Cancel job");
    await expect.poll(() => dialogs, PATIENT).toHaveLength(1);
    await page.getByRole("link", { name: "Jobs", exact: true }).click();
    await page.getByLabel(`Select ${id}`, { exact: true }).check();
    await press(page, "Cancel");
    await expect.poll(() => dialogs, PATIENT).toHaveLength(2);
    let remark = "";
    await mesh.client.cancel(id, { onRemark: (text) => void (remark = text) });
    expect(remark).toContain(`job ${second} needs its success`);
    for (const question of dialogs) expect(question).toContain(remark);
  });

  it("drains a pool and requeues its job, and its resume leaves a node's own drain", async () => {
    const id = await mesh.submit({ name: "moved", slotsPerNode: 1, command: "sleep 600" });
    await mesh.inState(id, "running");
    const { name = "" } = (await mesh.client.nodes()).find(({ jobs }) => jobs.length === 0) ?? {};
    const { page, dialogs } = await open(`node/${name}`);
    await press(page, "Drain");
    await page.getByLabel("Reason").fill("bad riser");
    await page.keyboard.press("Enter");
    await page.getByRole("button", { name: "Resume" }).waitFor();
    await page.getByRole("link", { name: "default" }).click();
    await page.getByRole("heading", { name: "Pool default" }).waitFor();
    await press(page, "Drain");
    await page.getByLabel("Running jobs").selectOption("Requeue them now");
    await takePictures(page, "drain");
    await press(page, "Drain pool default");
    await mesh.inState(id, "queued");
    await mesh.client.cancel(id);
    await press(page, "Resume");
    const remark = expect.stringMatching(`^${name} keeps its own drain .*bad riser`) as string;
    await expect.poll(() => dialogs, PATIENT).toEqual([remark, remark]);
    expect((await mesh.client.nodes()).flatMap(({ drain }) => drain?.reason ?? [])).toEqual(["bad riser"]);
    await mesh.client.resume([name]);
  });
});

it("an address with the number of an array task opens that task, and no other job", async () => {
  const id = await submitWaiting("tasks", { array: "0-1" });
  await submitWaiting("next");
  const { page } = await open(`job/${id}_2`);
  await page.getByText(`there is no job ${id}_2`).waitFor();
  await page.evaluate(`location.hash = "#/job/${id}_1"`);
  await page.getByRole("heading", { name: `${id}_1 tasks` }).waitFor();
});

it("the page says that its daemon has died, and is back within seconds of its return", async () => {
  const { page } = await open("jobs");
  await page.getByRole("button", { name: /^all \d/ }).waitFor();
  const leader = await mesh.leader();
  await leader.kill();
  await page.getByText("Waiting for the mesh").or(page.getByRole("alert")).waitFor();
  await takePictures(page, "stall");
  await leader.start();
  await expectLive([page], "returned");
});
