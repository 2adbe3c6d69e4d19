import { execFileSync } from "node:child_process";
import { mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Locator, Page } from "playwright-core";
import { expect, it, onTestFinished } from "vitest";
import { cliProgram } from "../../../package/programs.fixture.ts";
import { browser, cli, column, faultsOf, link, mesh, open, PATIENT, task } from "../site.ts";

/** With PICTURES=FOLDER, they save screenshots there. */
export function chartCases(): void {
  it("a resumed job has one curve with its restart, checkpoint and NaN, which zooms by mouse and touch", async () => {
    const gate = join(mesh.dir, "charts-gate");
    const script = [
      'say() { for s in $(seq $1 $2); do echo "step=$s loss=${3:-0.33$((s % 5))} norm=$((s * s * s))"; done; }',
      "if [ -e out/saved ]; then say 21 39; say 40 50 nan; exit; fi",
      // The times of a log are exact to a second.
      'say 1 20; sleep 2; mkdir -p out; echo 20 > out/saved; touch "$GPUMESH_CHECKPOINT_MARK"',
      `until [ -e ${gate} ]; do sleep 0.1; done; say 21 30; exit 1`,
    ].join("\n");
    const folder = mkdtempSync(join(mesh.dir, "charts-"));
    writeFileSync(join(folder, "train.sh"), script);
    const options = "run -d --slots 1 --retries 1 --checkpoint out --upload".split(" ");
    const id = Number(cliIn(folder, ...options, "--", "sh", "train.sh"));
    onTestFinished(() => mesh.client.cancel(id).catch(() => undefined));
    const page = await open(`job/${id}?tab=metrics`);
    const loss = chart(page, "loss by step");
    await loss.getByText("checkpoint at 20").waitFor(PATIENT);
    writeFileSync(gate, "");
    await loss.getByText("loss NaN since step 40").waitFor(PATIENT);
    expect(await loss.locator(".marks").textContent()).toMatch(
      /restart at 21 \(attempt 2\).*checkpoint at.*repeated/,
    );
    // Values from 0.330 to 0.334 fill the height, and the last fifth is shaded.
    expect((await inked(loss, "line")).height).toBeGreaterThan(0.7);
    expect((await inked(loss, "shade")).width).toBeCloseTo(0.2, 1);
    await picture(page, "resumed");

    const { x, y, width } = await plotArea(loss);
    await page.mouse.move(x + 1, y);
    await loss.getByText("loss 0.331").waitFor();
    await loss.getByText("Drag to zoom").waitFor();
    await page.mouse.down();
    await page.mouse.move(x + width / 2, y, { steps: 2 });
    await page.mouse.up();
    await expect.poll(async () => (await inked(loss, "shade")).width).toBe(0);
    await loss.getByRole("button", { name: "Reset zoom" }).click();

    // On a log scale, cubes rise early: the line reaches the upper half in the first quarter.
    const norm = chart(page, "norm by step");
    const start = async (): Promise<number> => (await inked(norm, "line", 0.25)).height;
    expect(await start()).toBeLessThan(0.1);
    await page.getByLabel("Scale").selectOption("log");
    await expect.poll(start).toBeGreaterThan(0.4);
    await page.getByLabel("Smoothing").selectOption("0.9");
    await norm.getByText(/norm 125000 smoothed \d+/).waitFor();
    await loss.getByText("loss NaN since step 40").waitFor();
    expect(await faultsOf(page)).toEqual([]);
    await picture(page, "log-smoothed");

    const phone = await openOnPhone(`job/${id}?tab=metrics`);
    const small = chart(phone, "loss by step");
    await small.getByText("Pinch to zoom").waitFor();
    await picture(phone, "resumed-phone");
    const area = await plotArea(small);
    const input = await phone.context().newCDPSession(phone);
    const touch = (type: "touchStart" | "touchMove" | "touchEnd", ...shares: number[]): Promise<unknown> =>
      input.send("Input.dispatchTouchEvent", {
        type,
        touchPoints: shares.map((share, nth) => ({ id: nth, x: area.x + share * area.width, y: area.y })),
      });
    await touch("touchStart", 0.2, 0.4);
    for (const spread of [0.6, 0.9]) await touch("touchMove", 0.2, spread);
    await touch("touchEnd");
    await small.getByRole("button", { name: "Reset zoom" }).waitFor();
    await touch("touchStart", 0.9);
    await expect.poll(() => small.locator("figcaption small").textContent()).toBe("21");
    await touch("touchEnd");
    await small.getByText("loss NaN since step 40").waitFor();

    await mesh.inState(id, "succeeded");
    const again = ["--resume-from", String(id), "--", "echo step=21 loss=0.2; echo step=22 loss=0.1"];
    const next = Number(cliIn(folder, ...options, ...again));
    await page.evaluate(`location.hash = "#/job/${next}?tab=metrics"`);
    await loss.getByText("loss 0.1").waitFor(PATIENT);
    await loss.getByText(`21 (job ${id}, attempt 2), 21 (job ${next}, attempt 1)`).waitFor();
    await mesh.inState(next, "succeeded");
  });

  it("trials are found by name, plotted and compared when ticked, and show the CLI's NaN", async () => {
    const says = "echo step=1 loss=0.9; echo step=2 loss=0.461; echo step=3 loss=$PARAM_END";
    const parameters = { END: { values: ["0.25", "nan", "inf"] } };
    const [metric, job] = [
      { name: "loss", goal: "minimize" },
      { ...task(says), slotsPerNode: 1 },
    ];
    await mesh.client.createSweep(JSON.stringify({ name: "picked", metric, parameters, job }));
    cli("sweep", "wait", "picked");
    const rows = cli("sweep", "show", "picked").matchAll(/^(\d+) +succeeded +(\S+)/gm);
    const printed = new Map(rows.map(([, id = "", value = ""]) => [value, id]));
    expect([...printed.keys()].toSorted()).toEqual(["0.25", "Infinity", "NaN"]);
    const [good = "", diverged = ""] = [printed.get("0.25"), printed.get("NaN")];

    const page = await open("search?q=end-nan");
    await page.getByRole("link", { name: "picked_1_end-nan" }).click();
    await page.getByRole("link", { name: /^sweep \d+$/ }).click();
    const legend = async (): Promise<string[]> =>
      (await page.locator(".legend li").allTextContents()).toSorted();
    const entries = [...printed].map(
      ([value, id]) => `job ${id} ${value}${value === "0.25" ? "" : " since step 3"}`,
    );
    await expect.poll(legend, PATIENT).toEqual(entries.toSorted());
    await page.getByRole("button", { name: `job ${diverged}` }).click();
    await page.getByRole("button", { name: `job ${diverged}`, pressed: false }).waitFor();

    await page.getByLabel("Filter by").fill("picked_1");
    await expect.poll(() => column(page, "Job")).toEqual([diverged]);
    await page.getByLabel(`Select ${diverged}`).click();
    await page.getByLabel("Filter by").fill("");
    await page.getByLabel(`Select ${good}`).click();
    await expect.poll(legend).toHaveLength(2);
    expect(await faultsOf(page)).toEqual([]);
    await picture(page, "sweep");
    await page.getByRole("button", { name: "Compare" }).click();
    await page.getByText(`(${diverged}) NaN since step 3`).waitFor();
    await page.goBack();
    await page.getByText("2 selected").waitFor();
    expect(await page.getByRole("checkbox", { checked: true }).count()).toBe(2);
    await page.setViewportSize(PHONE);
    await picture(page, "sweep-phone");
  });

  it("on a phone, each compared value has a line with its job's name", async () => {
    const submit = (name: string, environmentVariables: object): Promise<number> =>
      mesh.submit({ name, slotsPerNode: 1, environmentVariables, ...task("echo loss=2; echo loss=1") });
    const ids = [await submit("plain", {}), await submit("decayed", { WD: "0.1" })];
    for (const id of ids) await mesh.inState(id, "succeeded");
    const phone = await openOnPhone(`compare?jobs=${ids.join()}`);
    const row = phone.getByRole("row").filter({ hasText: "$WD" });
    await row.waitFor();
    const snapshot = await row.ariaSnapshot();
    expect(snapshot).toContain(`plain (${ids[0]}) not set`);
    expect(snapshot).toContain(`decayed (${ids[1]}) 0.1`);
    const boxes = await Promise.all((await row.locator("td").all()).map((cell) => cell.boundingBox()));
    expect(new Set(boxes.map((box) => box?.y)).size).toBe(3);
    expect(await faultsOf(phone)).toEqual([]);
    await picture(phone, "compare-phone");
  });
}

const PHONE = { width: 390, height: 844 };

function cliIn(cwd: string, ...words: readonly string[]): string {
  return execFileSync(process.execPath, [cliProgram, "--context", mesh.contextDir, ...words], {
    cwd,
    stdio: "pipe",
    encoding: "utf8",
  });
}

async function openOnPhone(place: string): Promise<Page> {
  const page = await browser.newPage({ viewport: PHONE, hasTouch: true, isMobile: true });
  onTestFinished(() => page.close());
  await page.goto(`${link}#/${place}`);
  return page;
}

function chart(page: Page, title: string): Locator {
  return page.getByRole("figure").filter({ hasText: title });
}

/** The left end of a line across the middle of the plot, and its length. */
async function plotArea(card: Locator): Promise<{ x: number; y: number; width: number }> {
  await card.scrollIntoViewIfNeeded();
  const { x = 0, y = 0, width = 0, height = 0 } = (await card.locator(".u-over").boundingBox()) ?? {};
  return { x, y: y + height / 2, width };
}

interface Canvas {
  readonly width: number;
  readonly height: number;
  getContext(kind: "2d"): { getImageData(...box: number[]): { data: Uint8ClampedArray } };
}

/** The shares of the canvas's columns and rows that have the first line's blue, or the red of NaN. */
function inked(
  card: Locator,
  ink: "line" | "shade",
  leftShare = 1,
): Promise<{ width: number; height: number }> {
  return card.locator("canvas").evaluate(
    (canvas: Canvas, wish) => {
      const width = Math.round(canvas.width * wish.leftShare);
      const { data } = canvas.getContext("2d").getImageData(0, 0, width, canvas.height);
      const [columns, rows] = [new Set<number>(), new Set<number>()];
      for (let pixel = 0; pixel < data.length / 4; pixel++) {
        const [red = 0, , blue = 0, alpha = 0] = data.subarray(4 * pixel, 4 * pixel + 4);
        if (wish.ink === "line" ? blue - red < 80 || alpha < 200 : red - blue < 80 || alpha < 40) continue;
        columns.add(pixel % width);
        rows.add(Math.floor(pixel / width));
      }
      return { width: columns.size / width, height: rows.size / canvas.height };
    },
    { ink, leftShare },
  );
}

async function picture(page: Page, name: string): Promise<void> {
  const folder = process.env["PICTURES"];
  if (folder) await page.screenshot({ path: join(folder, `${name}.png`), fullPage: true });
}
