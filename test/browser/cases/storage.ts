import { expect, it } from "vitest";
import { cli, column, mesh, open, PATIENT, task } from "../site.ts";

export function storageCases(): void {
  it("Storage shows a job's results, scratch and log, as mesh storage does", async () => {
    const fill = (megabytes: number): string => `head -c ${megabytes}000000 /dev/urandom`;
    const writes = `${fill(30)} >model.bin; ${fill(20)} >"$TMPDIR/cache"; ${fill(3)} | base64`;
    const id = await mesh.submit({
      name: "fills",
      slotsPerNode: 1,
      ...task(`${writes}; echo written >&2; sleep 600`),
    });
    const contents = /^results 30\.\d MB, scratch 20\.\d MB, logs \d\.\d MB/;
    const printed = () =>
      cli("mesh", "storage")
        .split("\n")
        .find((line) => line.includes("fills"))
        ?.split(/ {2,}/);
    await expect.poll(() => printed()?.[4], { ...PATIENT, interval: 500 }).toMatch(contents);

    const page = await open("storage");
    await expect
      .poll(
        () =>
          page
            .locator("tr", { hasText: `${id} fills` })
            .locator("td")
            .allTextContents(),
        PATIENT,
      )
      .toEqual([
        `${id} fills`,
        printed()?.[2],
        expect.stringMatching(/^[56]\d\.\d MB$/),
        expect.stringMatching(contents),
      ]);
    expect(await column(page, "Kind")).toEqual(expect.arrayContaining(["results", "scratch", "logs"]));
    expect(await column(page, "Free")).toEqual([expect.stringMatching(/B$/), expect.stringMatching(/B$/)]);

    const node = (await mesh.client.job(id)).attempts[0]?.parts[0]?.node ?? expect.unreachable();
    await page.getByRole("link", { name: node, exact: true }).click();
    await expect.poll(() => column(page, "Node"), PATIENT).toEqual([node]);
    await page.getByRole("link", { name: `${id} fills` }).click();
    await page.getByRole("heading", { name: "fills" }).waitFor();
    await mesh.client.cancel(id);
    await mesh.inState(id, "cancelled");
  });
}
