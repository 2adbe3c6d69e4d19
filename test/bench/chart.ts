import type { Page } from "playwright-core";
import { launchChromium } from "../browser/chromium.ts";
import { startDashboard } from "../browser/dashboard.ts";
import { TestMesh } from "../harness/test-mesh.ts";
import type { BenchResult } from "./bench.ts";

const POINTS = 1_000_000;
const FRAMES = 120;
const PROGRAM = `BEGIN { for (s = 1; s <= ${POINTS}; s++) printf "step=%d loss=%.4f\\n", s, 0.3 + 3 / (1 + s / 50000) + rand() / 4 }`;

/** Each gesture is the source of a function of the plot's element, its box and the number of the frame. */
const GESTURES = {
  "doing nothing": "() => {}",
  "moving the cursor": `(over, box, nth) => over.dispatchEvent(
    new MouseEvent("mousemove", { clientX: box.left + (box.width * nth) / ${FRAMES}, clientY: box.top + 50 }))`,
  // The fingers stay close, so each frame has most of the points in view.
  zooming: `(over, box, nth) => over.dispatchEvent(new TouchEvent(nth === 0 ? "touchstart" : "touchmove", {
    touches: [-1, 1].map((side, identifier) =>
      new Touch({ identifier, target: over, clientX: box.left + box.width / 2 + side * (100 + nth) })) }))`,
};

/** A job prints a million losses. Gives the time until Chromium has drawn them, and its frames during gestures. */
export async function run(): Promise<BenchResult> {
  await using cleanup = new AsyncDisposableStack();
  const mesh = cleanup.adopt(await TestMesh.start({ daemons: 1, slots: 1 }), (one) => one.stop());
  const id = await mesh.submit({ name: "million", slotsPerNode: 1, command: ["awk", PROGRAM] });
  await mesh.inState(id, "succeeded");
  const { link } = cleanup.adopt(await startDashboard(mesh.contextDir), (one) => one.stop());
  const browser = cleanup.adopt(await launchChromium(), (one) => one.close());
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 }, hasTouch: true });
  await page.goto(`${link}#/job/${id}?tab=spec`);
  await page.getByRole("link", { name: "Metrics" }).waitFor();

  const beforeMs = await readCpuMs(page);
  const loadMs = await timeUntil(page, "tab=metrics", `figcaption small:text-is("${POINTS}")`);
  const loadCpuMs = Math.round((await readCpuMs(page)) - beforeMs);
  await page.locator(".u-over").hover({ position: { x: 0, y: 50 } });
  const firstStep = Number(await page.locator("figcaption small").first().textContent());
  const frames = await measureGestures(page, "");
  const redrawMs = await timeUntil(page, "tab=metrics&scale=log&smoothing=0.99", ".legend :text('smoothed')");
  frames.push(...(await measureGestures(page, ", log and smoothed")));
  const table = [
    `Read, parsed and drawn in ${loadMs} ms (${loadCpuMs} ms of CPU time), from step ${firstStep}; smoothed and drawn again in ${redrawMs} ms.`,
    ...frames.map(
      ({ gesture, perSecond, p95Ms, mostMs, cpuMs }) =>
        `${gesture.padEnd(36)} ${perSecond} frames/s, 95 % within ${p95Ms} ms, the longest ${mostMs} ms; ${cpuMs} ms of CPU time each`,
    ),
  ].join("\n");
  return {
    table,
    result: { points: POINTS, firstStep, loadMs, loadCpuMs, redrawMs, frames },
    failed: firstStep > POINTS / 100,
  };
}

async function timeUntil(page: Page, parameters: string, selector: string): Promise<number> {
  const begunMs = performance.now();
  await page.evaluate(`location.hash = location.hash.replace(/\\?.*/, "?${parameters}")`);
  await page.locator(selector).waitFor({ timeout: 300_000 });
  await page.evaluate("new Promise(requestAnimationFrame)");
  return Math.round(performance.now() - begunMs);
}

/** Of all of Chromium's processes. Unlike the frames, it hardly depends on the machine's other work. */
async function readCpuMs(page: Page): Promise<number> {
  const session = await page.context().browser()?.newBrowserCDPSession();
  const { processInfo = [] } = (await session?.send("SystemInfo.getProcessInfo")) ?? {};
  return 1_000 * processInfo.reduce((sum, { cpuTime }) => sum + cpuTime, 0);
}

interface Frames {
  readonly gesture: string;
  readonly perSecond: number;
  readonly p95Ms: number;
  readonly mostMs: number;
  readonly cpuMs: number;
}

async function measureGestures(page: Page, setting: string): Promise<Frames[]> {
  const all: Frames[] = [];
  for (const [name, gesture] of Object.entries(GESTURES)) {
    const beforeMs = await readCpuMs(page);
    const gaps = await page.evaluate<number[]>(`(async () => {
      const over = document.querySelector(".u-over"), box = over.getBoundingClientRect(), gaps = [];
      for (let nth = 0, last = await new Promise(requestAnimationFrame); nth < ${FRAMES}; nth++) {
        (${gesture})(over, box, nth);
        const now = await new Promise(requestAnimationFrame);
        gaps.push(now - last);
        last = now;
      }
      return gaps;
    })()`);
    const sorted = gaps.map(Math.round).toSorted((a, b) => a - b);
    all.push({
      gesture: name + setting,
      perSecond: Math.round((1_000 * FRAMES) / gaps.reduce((sum, gap) => sum + gap)),
      p95Ms: sorted[0.95 * FRAMES - 1] ?? NaN,
      mostMs: sorted.at(-1) ?? NaN,
      cpuMs: Math.round(((await readCpuMs(page)) - beforeMs) / FRAMES),
    });
  }
  await page.getByRole("button", { name: "Reset zoom" }).click();
  return all;
}
