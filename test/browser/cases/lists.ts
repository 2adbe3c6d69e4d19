import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { cli, column, faultsOf, mesh, open, PATIENT, task } from "../site.ts";

function small(commandLine: string): object {
  return { ...task(commandLine), slotsPerNode: 1 };
}

export function listCases(): void {
  it("two clicks find a failed job, with its size and its error", async () => {
    const id = await mesh.submit({
      name: "crash",
      gpusPerNode: 2,
      ...small("echo 'KeyError: label' >&2; exit 1"),
    });
    await mesh.inState(id, "failed");
    const page = await open("");
    await page.getByRole("link", { name: "Jobs", exact: true }).click();
    await page.getByRole("button", { name: /^failed/ }).click();
    await expect.poll(async () => new Set(await column(page, "State")), PATIENT).toEqual(new Set(["failed"]));
    const [[size], [reason]] = [await column(page, "Size"), await column(page, "Details")];
    expect(size).toBe("2 GPUs");
    expect(reason).toContain("KeyError: label");
    expect(reason).toBe((await mesh.client.job(id)).reason);
    await page.getByRole("link", { name: "crash", exact: true }).click();
    expect(await page.locator('dt:text-is("GPUs") + dd').innerText()).toBe("2");
  });

  it("an action applies to the selected jobs that the filter shows", async () => {
    const waiting = (name: string): Promise<number> =>
      mesh.submit({ name, nodeCount: 2, gpusPerNode: 1, ...task("true") });
    const ids = [await waiting("bulk-a"), await waiting("bulk-b")];
    const page = await open("jobs");
    await page.getByLabel("Select all").check();
    await page.getByLabel("Filter by").fill("bulk-");
    await expect.poll(() => column(page, "Size"), PATIENT).toEqual(["2 GPUs", "2 GPUs"]);
    page.on("dialog", (dialog) => void dialog.accept());
    await page.getByRole("button", { name: /^Cancel 2 of \d+$/ }).click();
    for (const id of ids) await mesh.inState(id, "cancelled");
    expect((await mesh.client.job(2)).state).toBe("queued");
  });

  it("a running array is one row whose time goes on, and its grid begins with the failures", async () => {
    const id = await mesh.submit({
      name: "seeds",
      array: "0-1",
      ...small("[ $GPUMESH_ARRAY_INDEX = 0 ] && sleep 600"),
    });
    const page = await open("jobs?q=seeds");
    await expect.poll(() => column(page, "Details"), PATIENT).toEqual(["1 failed, 1 running"]);
    expect(cli("job", "list")).toContain("1 running, 1 failed");
    await expect.poll(async () => (await column(page, "Run time"))[0], PATIENT).toMatch(/^[1-9]/);
    await page.getByRole("link", { name: "seeds" }).click();
    await expect.poll(() => page.locator(".tasks a").allTextContents(), PATIENT).toEqual(["1", "0"]);
    expect(await faultsOf(page)).toEqual([]);
    await page.getByRole("link", { name: "Events" }).click();
    await page
      .getByRole("link", { name: `job ${id}_1` })
      .first()
      .click();
    await page.getByRole("heading", { name: `${id}_1 seeds` }).waitFor();
    cli("job", "cancel", String(id));
    await mesh.inState(id, "failed");
  });

  it("three clicks download the best trial's model", async () => {
    const job = small("echo step=1 loss=9; echo step=2 loss=$PARAM_LR; echo $PARAM_LR >model.pt");
    const metric = { name: "loss", goal: "minimize" };
    await mesh.client.createSweep(
      JSON.stringify({ name: "tune", metric, parameters: { LR: { values: [0.75, 0.25] } }, job }),
    );
    const page = await open("");
    await page.getByRole("link", { name: "Sweeps" }).click();
    await page
      .getByRole("row")
      .filter({ hasText: "2 succeeded" })
      .getByRole("link", { name: "tune" })
      .click();
    const download = page.waitForEvent("download");
    await page.getByRole("button", { name: /Download .*model.pt/ }).click();
    expect(readFileSync(await (await download).path(), "utf8")).toBe("0.25\n");
    expect(await column(page, "loss")).toEqual(["0.25", "0.75"]);
    expect(cli("sweep", "show", page.url().replace(/.*\//, ""))).toMatch(
      new RegExp(`best.* ${Number.parseInt((await column(page, "Job"))[0] ?? "", 10)}\\b`, "i"),
    );
    await page.getByRole("img", { name: "loss by step" }).waitFor();
    await page.getByRole("link", { name: "Job", exact: true }).click();
    await expect.poll(() => column(page, "loss"), PATIENT).toEqual(["0.75", "0.25"]);
    expect(await faultsOf(page)).toEqual([]);
  });
}
