// Needs: chromium
// Covers: dashboard
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { TestMesh } from "../harness/test-mesh.ts";
import { launchChromium } from "./chromium.ts";
import { startDashboard } from "./dashboard.ts";

// With PICTURES=FOLDER, it saves screenshots there.
it("finds two runs by their commands among 10,000 jobs, and compares them", async () => {
  const mesh = await TestMesh.start({ daemons: 1, slots: 2 });
  onTestFinished(() => mesh.stop());
  const program = 'for step in $(seq 20); do echo "step=$step loss=$((9000 / (step * $2 + 9)))"; done';
  for (const rate of ["3", "17"]) {
    const environmentVariables = { SEED: `a  ${rate}`, SAME: "1" };
    const job = {
      name: "train",
      slotsPerNode: 1,
      environmentVariables,
      command: ["sh", "-c", program, "train.sh", "--rate", rate],
    };
    await mesh.client.submit(JSON.stringify(job), {
      git: { commit: rate.repeat(40).slice(0, 40), dirty: false },
    });
  }
  await Promise.all([mesh.client.wait(1), mesh.client.wait(2)]);
  for (let batch = 0; batch < 10; batch++)
    await mesh.client.submitAll(
      Array.from({ length: 1_000 }, (_, nth) => ({
        jobFile: JSON.stringify({
          name: "train",
          hold: true,
          command: `python3 other.py --part ${batch}-${nth}`,
        }),
      })),
    );
  const dashboard = await startDashboard(mesh.contextDir);
  onTestFinished(() => dashboard.stop());
  const browser = await launchChromium();
  onTestFinished(() => browser.close());
  const page = await browser.newPage();
  const picture = (name: string) =>
    process.env["PICTURES"] && page.screenshot({ path: join(process.env["PICTURES"], `${name}.png`) });

  await page.goto(`${dashboard.link}#/jobs`);
  await page.getByText("of 10002").waitFor();
  await page.getByLabel("Filter by").fill("train.sh 17");
  await page.getByLabel("Select 2", { exact: true }).check();
  expect(await page.locator("tbody tr").count()).toBe(1);
  await page.getByLabel("Filter by").fill("TRAIN.SH");
  await page.getByLabel("Select 1", { exact: true }).check();
  await picture("found");
  await page.getByRole("button", { name: "Compare" }).click();
  await page.getByText("loss by step").first().waitFor();
  await picture("compared");
  const differences = await page.locator('td[data-title="Property"]').allTextContents();
  expect(differences.filter((name) => name !== "Run time")).toEqual(["Command", "$SEED", "Commit"]);
  expect(await page.locator("mark").allTextContents()).toEqual(["17", "3"]);
  const heads = page.locator(".comparison th");
  expect(await heads.allTextContents()).toEqual(["Property", "train (2)", "train (1)"]);
  const [left, right] = await Promise.all([1, 2].map((nth) => heads.nth(nth).boundingBox()));
  expect(left?.width).toBeCloseTo(right?.width ?? 0, -1);
  expect(await page.locator(".comparison").innerText()).toContain("a  17");
});
