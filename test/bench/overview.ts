import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Browser } from "playwright-core";
import { caller, contextOf } from "../../daemon/api/api.fixture.ts";
import { AuditTrail } from "../../daemon/api/audit/audit-trail.ts";
import { leaderCalls } from "../../daemon/api/leader-calls.ts";
import { createApiToken } from "../../daemon/api/users/api-token-calls.ts";
import { answerCall } from "../../daemon/http/connect/answer-call.ts";
import { HttpPort } from "../../daemon/http/http-port.ts";
import { decide, planScaling } from "../../daemon/leader/scheduling.ts";
import { freeAddress } from "../../daemon/setup/free-address.ts";
import type { MemoryStore } from "../../daemon/state-store/testing/memory-store.ts";
import { launchChromium } from "../browser/chromium.ts";
import type { BenchResult } from "./bench.ts";
import { largeStore } from "./overview/large-store.ts";
import { percentile } from "./percentile.ts";

const [nodes, jobs, viewers] = [5_000, 50_000, 10];
const WATCH_MS = 30_000;

/**
 * The dashboard's first page on a simulated mesh of 5,000 nodes and 50,000 jobs. This process is the leader, with the real
 * HTTPS port and calls, and without raft. Chromium opens the page ten times, and then keeps all ten open. They get no watch stream, so
 * they ask as often as on a mesh that changes all the time.
 */
export async function run(): Promise<BenchResult> {
  const folder = mkdtempSync(join(tmpdir(), "gpumesh-overview-"));
  const { port, url, token } = await serve(await largeStore(nodes, jobs), folder);
  const browser = await launchChromium();
  try {
    const loads: Awaited<ReturnType<typeof open>>[] = [];
    for (let viewer = 0; viewer < viewers; viewer++) loads.push(await open(browser, url, token));
    const before = process.cpuUsage();
    await sleep(WATCH_MS);
    const { user, system } = process.cpuUsage(before);
    const [first = { paintMs: 0, answerMs: 0, shownMs: 0 }] = loads;
    const middle = (part: keyof typeof first): number =>
      percentile(
        loads.map((load) => load[part]),
        50,
      );
    const percentOfCore = Math.round((user + system) / 10 / WATCH_MS);
    const rows = (["paintMs", "answerMs", "shownMs"] as const).map(
      (part) => `${TITLES[part].padEnd(28)}first viewer ${first[part]} ms, median ${middle(part)} ms`,
    );
    return {
      table: [...rows, `${viewers} viewers cost the leader  ${percentOfCore} % of a core`].join("\n"),
      result: {
        paintMs: middle("paintMs"),
        answerMs: middle("answerMs"),
        shownMs: middle("shownMs"),
        percentOfCore,
      },
    };
  } finally {
    await browser.close();
    port.close();
    rmSync(folder, { recursive: true });
  }
}

const TITLES = {
  paintMs: "first paint",
  answerMs: "all calls answered in",
  shownMs: "the GPUs are shown after",
};

async function serve(
  store: MemoryStore,
  folder: string,
): Promise<{ port: HttpPort; url: string; token: string }> {
  const address = await freeAddress("127.0.0.1");
  const url = `https://${address}`;
  const context = contextOf(store, { now: () => Date.now(), httpUrl: () => Promise.resolve(url) });
  const request = {
    requestId: "token-of-viewers",
    name: "viewer",
    role: "reader",
    workspace: "",
    validMs: 0,
    asLink: false,
  };
  const { token = "" } = await createApiToken(context, request, caller("admin"));
  const calls = leaderCalls(decide, planScaling, { all: () => [] });
  const trail = new AuditTrail(join(folder, "audit"), console.error);
  const port = await HttpPort.open({
    host: "127.0.0.1",
    port: Number(new URL(url).port),
    identityFolder: folder,
    installedFolder: null,
    authorityPem: "",
    certify: () => new Promise(() => undefined),
    ask: (...asked) =>
      answerCall(
        {
          context,
          trail,
          self: "one",
          calls: () => calls,
          takeContent: () => {
            throw new Error("this benchmark uploads nothing");
          },
        },
        ...asked,
      ),
    now: () => Date.now(),
    log: console.error,
  });
  return { port, url, token };
}

/** All times but that of the calls count from the moment when the address is entered. */
async function open(
  browser: Browser,
  url: string,
  token: string,
): Promise<Record<keyof typeof TITLES, number>> {
  const page = await browser.newPage({ ignoreHTTPSErrors: true });
  await page.addInitScript(`sessionStorage.setItem("gpumesh-token", "${token}")`);
  await page.goto(url);
  await page.locator(".gpu").first().waitFor();
  return page.evaluate(`(() => {
    const calls = performance.getEntriesByType("resource").filter(({ name }) => name.includes(".Api/")).slice(0, 8);
    return {
      paintMs: Math.round(performance.getEntriesByName("first-contentful-paint")[0].startTime),
      answerMs: Math.round(Math.max(...calls.map((call) => call.responseEnd)) - calls[0].startTime),
      shownMs: Math.round(performance.now()),
    };
  })()`);
}
