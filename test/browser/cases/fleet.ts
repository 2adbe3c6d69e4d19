import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";
import { cliProgram } from "../../programs.ts";
import { browser, cli, firstRow, link, mesh, PATIENT, tile } from "../site.ts";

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
}
