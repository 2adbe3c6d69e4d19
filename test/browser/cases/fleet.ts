import { spawnSync } from "node:child_process";
import type { Page } from "playwright-core";
import { expect, it, vi } from "vitest";
import { cliProgram } from "../../../package/programs.fixture.ts";
import { browser, cli, faultsOf, firstRow, link, mesh, open, PATIENT, task, tile } from "../site.ts";

export function fleetCases(): void {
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
    expect(cli("usage", "--by", "user").split("\n")[1]?.split(/ +/)[5]).toBe(await tile(page, "Idle"));
    await page.close();
  });

  it("the timeline marks a preemption, with its reason", async () => {
    const low = await mesh.submit({ name: "low", priority: -1, gpusPerNode: 2, ...task("sleep 600") });
    await mesh.inState(low, "running");
    const urgent = await mesh.submit({ name: "urgent", gpusPerNode: 2, ...task("true") });
    await mesh.succeeded(urgent);
    await mesh.client.cancel(low);
    await mesh.client.wait(low);
    const page = await open("");
    const title = await page.locator(".lanes .preempted").getAttribute("title");
    expect(title).toMatch(
      new RegExp(`^job ${low} low .*\\npreempted; .*job ${urgent} .*takes its place`, "s"),
    );
    await page.locator(".map-key li", { hasText: "preempted" }).waitFor();
  });

  it("the overview gets the findings of gpumesh doctor", async () => {
    const page = await browser.newPage();
    await page.goto(link);
    // A finding may come or go between the two readings.
    await vi.waitFor(async () => {
      const reply = page.waitForResponse(/ListFindings$/);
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
      expect(JSON.parse(stdout.toString())).toHaveProperty("findings", findings);
    }, PATIENT);
    await page.close();
  });

  it("the lists of nodes and pools are those of the CLI", async () => {
    const page = await browser.newPage();
    // Trials may run, or wait behind job 2.
    await expect
      .poll(async () => (await mesh.client.nodes()).flatMap(({ shares }) => shares), PATIENT)
      .toHaveLength(1);
    await page.goto(`${link}#/nodes`);
    await expect
      .poll(async () => {
        const shown = await columns(page, "Node", "State", "GPUs allocated", "Slots");
        return shown.map((row) => row.map((cell) => cell.replace(" of ", "/")));
      })
      .toEqual(printed("node", "list").map((row) => row.slice(0, 4)));
    for (const first of ["0 of 2", "2 of 2"]) {
      await page.getByRole("link", { name: "GPUs allocated" }).click();
      await expect.poll(async () => (await columns(page, "GPUs allocated"))[0], PATIENT).toEqual([first]);
    }
    await page.getByLabel("Filter by").fill("N2");
    await expect.poll(() => columns(page, "Node"), PATIENT).toEqual([["n2"]]);
    await page.getByRole("link", { name: "Pools" }).click();
    await expect
      .poll(() => columns(page, "Pool", "Nodes ready", "GPUs allocated"))
      .toEqual(
        printed("pool", "list").map(([name, nodes, ready, gpus]) => [
          name,
          `${ready} of ${nodes}`,
          `2 of ${gpus}`,
        ]),
      );
    await page.close();
  });

  it("the GPU-hours lie between two readings of the CLI", async () => {
    const page = await browser.newPage();
    const before = gpuHours();
    await page.goto(`${link}#/usage`);
    const shown = Number(
      await page.locator('.tiles dt:text-is("GPU-hours") + dd span').getAttribute("title"),
    );
    expect(before).toBeGreaterThan(0);
    expect(shown).toBeGreaterThanOrEqual(before);
    expect(shown).toBeLessThanOrEqual(gpuHours());
    await page.getByRole("img", { name: "GPU-hours per week" }).locator("canvas").waitFor();
    await page.close();
  });

  it("a pool's cost is that of the CLI", async () => {
    const { client } = mesh;
    const machines = async (): Promise<unknown> =>
      (await client.pools()).find(({ name }) => name === "cloud")?.machines.map(({ state }) => state);
    const machine = { provider: "local", cpus: 1, memoryMib: 1_024, idleSeconds: 1 };
    const prices = { pricePerHour: 9_000, spotPricePerHour: 3_600 };
    await client.createPool("cloud", { ...machine, ...prices, spotLeast: 1, spotMost: 1 });
    await expect.poll(machines, PATIENT).toEqual(["joined"]);
    const page = await browser.newPage();
    await page.goto(`${link}#/pool/cloud`);
    expect(await page.locator('dt:text-is("Cost now") + dd').innerText()).toBe("3600 per hour");
    expect(printed("pool", "show", "cloud")).toContainEqual(["cost now", "3600 per hour"]);
    // Without a machine, the cost stands still.
    await client.changePool("cloud", { spotLeast: 0 });
    await expect.poll(machines, PATIENT).toEqual([]);
    await page.reload();
    const cost = await tile(page, "Cost");
    expect(Number(cost)).toBeGreaterThan(0);
    const history = printed("pool", "history", "cloud");
    for (const title of ["Cost", "Machine-hours", "Evictions"])
      expect(history).toContainEqual([title.toLowerCase(), await tile(page, title)]);
    await page.getByRole("img", { name: "Machines" }).locator("canvas").waitFor();
    expect(await faultsOf(page)).toEqual([]);
    await page.close();
    await client.deletePool("cloud");
  });
}

/** The cells of the CLI's lines after the first. */
function printed(...words: readonly string[]): readonly (readonly string[])[] {
  return cli(...words)
    .trim()
    .split("\n")
    .slice(1)
    .map((line) => line.split(/ {2,}/));
}

/** These cells of each row of the page's table. */
async function columns(page: Page, ...titles: readonly string[]): Promise<readonly (readonly string[])[]> {
  const cells = await Promise.all(
    titles.map((title) => page.locator(`td[data-title="${title}"]`).allTextContents()),
  );
  return (cells[0] ?? []).map((_, row) => cells.map((column) => column[row] ?? ""));
}

function gpuHours(): number {
  const { lines } = JSON.parse(cli("usage", "-o", "json")) as {
    readonly lines: readonly { readonly gpuHours: number }[];
  };
  return Number(lines.reduce((sum, line) => sum + line.gpuHours, 0).toFixed(4));
}
