import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import type { Page } from "playwright-core";
import { expect, it, onTestFinished } from "vitest";
import { cli, faultsOf, hostile, mesh, open, PATIENT, submit, task } from "../site.ts";

export function jobCases(): void {
  it("a waiting job is held, released, raised and updated", async () => {
    const id = await submit("patient", 2, "true");
    onTestFinished(() => mesh.client.cancel(id));
    const page = await openAndConfirm("");
    await page.getByRole("link", { name: "patient", exact: true }).click();
    for (const name of ["Hold", "Release"]) await press(page, name);
    await page.getByRole("button", { name: "Hold" }).waitFor();
    // Held again, it preempts no job of the other cases.
    await press(page, "Hold");
    await page.getByRole("button", { name: "Release" }).waitFor();
    await press(page, "Raise priority");
    await expect.poll(() => fact(page, "Priority"), PATIENT).toBe("high");
    await press(page, "Update");
    await page.getByLabel("Name", { exact: true }).fill("renamed");
    expect(await faultsOf(page)).toEqual([]);
    await page.keyboard.press("Enter");
    await page.getByRole("heading", { name: "renamed" }).waitFor();
    expect(await mesh.client.job(id)).toMatchObject({ name: "renamed", priority: "high" });
  });

  it("a button takes the advice of job why", async () => {
    const job = (priority: number, command: string): Promise<number> =>
      mesh.submit({ name: "rival", priority, gpusPerNode: 2, ...task(command) });
    const holder = await job(-500, "sleep 600");
    onTestFinished(() => mesh.client.cancel(holder));
    await mesh.inState(holder, "running");
    const id = await job(-1_000, "true");
    const page = await openAndConfirm(`job/${id}`);
    await page.getByRole("button", { name: "Set priority" }).click();
    await page.getByRole("heading", { name: "succeeded" }).waitFor();
  });

  it("a long log streams in colour, and the tabs of the failed job show its results", async () => {
    const gate = join(mesh.contextDir, "gate");
    const name = "<img src=x onerror=alert(1)>";
    const script = [
      `seq 400000; yes weights | head -c 56000000 > "$AZ_BATCHAI_JOB_TEMP/${name}"`,
      `touch ${gate}; while [ -e ${gate} ]; do sleep 0.1; done`,
      String.raw`printf 'step=1 loss=3\nstep=2 loss=2\n'; printf 'half\r\033[31m${hostile}\033[0m\n' >&2; exit 3`,
    ];
    const id = await mesh.submit({
      name: "talks",
      slotsPerNode: 1,
      ...task(script.join("; ")),
    });
    await expect.poll(() => existsSync(gate), PATIENT).toBe(true);
    const page = await openAndConfirm(`job/${id}`);
    const [stdout, stderr] = [page.getByLabel("stdout"), page.getByLabel("stderr")];
    await stdout.getByText("400000").waitFor();
    expect(await stdout.locator("div").count()).toBe(500);
    await press(page, "Show earlier lines");
    await stdout.getByText("399001").waitFor();
    await press(page, "Jump to end");

    rmSync(gate);
    await stdout.getByText("loss=2").waitFor();
    expect(await stderr.textContent()).toBe(hostile);
    expect(await stderr.locator("span").getAttribute("style")).toContain("crimson");
    await page.getByLabel("Filter lines").fill("360000");
    await stdout.locator("mark").waitFor();
    const exitCode = await fact(page, "Exit code");
    expect(cli("job", "show", String(id))).toContain(`failed with exit code ${exitCode}:`);

    const tabs = { Metrics: "loss by step", Attempts: "Log of 1", Spec: '"talks"', Files: `work/${name}` };
    for (const [tab, shown] of Object.entries(tabs)) {
      await page.getByRole("link", { name: tab, exact: true }).click();
      await page.getByText(shown).waitFor();
      expect(await faultsOf(page)).toEqual([]);
    }
    const [download] = await Promise.all([
      page.waitForEvent("download"),
      press(page, `Download work/${name}`),
    ]);
    expect((await text(await download.createReadStream())) === "weights\n".repeat(7e6)).toBe(true);
  });
}

async function openAndConfirm(place: string): Promise<Page> {
  const page = await open(place);
  page.on("dialog", (dialog) => void dialog.accept());
  return page;
}

function press(page: Page, name: string): Promise<void> {
  return page.getByRole("button", { name, exact: true }).click();
}

function fact(page: Page, name: string): Promise<string> {
  return page.locator(`dt:text-is("${name}") + dd`).innerText();
}
