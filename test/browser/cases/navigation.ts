import { expect, it } from "vitest";
import { cli, column, firstRow, mesh, open, PATIENT } from "../site.ts";

export function navigationCases(): void {
  it("the search box finds jobs and nodes, and keeps the keyboard", async () => {
    const page = await open("");
    await page.getByText("GPUs in use").waitFor();
    await page.keyboard.type("/TRAIN");
    await page.getByRole("heading", { name: "Jobs", exact: true }).waitFor();
    await page.keyboard.type(" nowhere");
    await page.getByText("Nothing found").waitFor();
    await page.getByRole("searchbox").fill("n2");
    await page.getByRole("link", { name: "n2", exact: true }).click();
    await page.locator('header [aria-current="page"]', { hasText: "Nodes" }).waitFor();
  });

  it("the URL filters the events", async () => {
    const page = await open("events?kind=jobs&filter=submitted+train");
    const [submitted] = await mesh.client.events({ job: 1 });
    await expect.poll(() => column(page, "Event"), PATIENT).toEqual([submitted?.text]);
    await page.getByRole("button", { name: "problems" }).click();
    await page.getByText("No such events").waitFor();
  });

  it("the settings show a quota that the CLI has set", async () => {
    cli("quota", "set", "vision", "--pool", "default", "--gpus", "3");
    const page = await open("settings");
    await expect
      .poll(() => firstRow(page, "Applies to"), PATIENT)
      .toEqual(["workspace vision", "0 of 3", "no limit", "default"]);
  });
}
