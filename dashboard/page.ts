import { h, render, type ComponentChild } from "preact";
import { learnRole } from "./actions.ts";
import { call, Refusal } from "./calls.ts";
import { COMPARE_PLACE, ComparePage } from "./compare-page.ts";
import { EventsPage } from "./events-page.ts";
import { focusSearch, header, SEARCH_PLACE } from "./header.ts";
import { JobPage } from "./job-page.ts";
import { JobsPage } from "./jobs-page.ts";
import type { Kind } from "./links.ts";
import { keepToken, logInView, shareLogIn } from "./log-in.ts";
import { MeshWatch } from "./mesh-watch.ts";
import { NodePage } from "./node-page.ts";
import { Overview } from "./overview.ts";
import { PoolPage } from "./pool-page.ts";
import { onRedraw } from "./redraw.ts";
import { place } from "./route.ts";
import { SearchPage } from "./search-page.ts";
import { SettingsPage } from "./settings-page.ts";
import { SweepPage } from "./sweep-page.ts";
import { NodesPage } from "./nodes-page.ts";
import { PoolsPage } from "./pools-page.ts";
import { StoragePage } from "./storage-page.ts";
import { TaskRedirect } from "./task-redirect.ts";
import { UsagePage } from "./usage-page.ts";

/** The page that the link names. It fetches its data on demand, and renders it. */
interface Page {
  readonly title: string;
  /** It shows output, which the watch does not cover. */
  readonly isFlowing?: boolean;
  /** @param draw shows the data that has arrived so far */
  readOn(draw: () => void): Promise<void>;
  view(): ComponentChild;
}

/** The pages of what has a name or number. `changed` is called when there is something new to show. */
const pages: Readonly<Record<Kind, (name: string, changed: () => void) => Page>> = {
  job: (id, changed) => new JobPage(Number(id), changed),
  node: (name, changed) => new NodePage(name, changed),
  pool: (name, changed) => new PoolPage(name, changed),
  sweep: (id, changed) => new SweepPage(Number(id), changed),
};

/** The pages of the menu, each at `#/name`. */
const menu: Readonly<Record<string, () => Page>> = {
  Overview: () => new Overview(readAgain),
  Jobs: () => new JobsPage("Jobs", readAgain),
  Sweeps: () => new JobsPage("Sweeps", readAgain),
  Nodes: () => new NodesPage(readAgain),
  Pools: () => new PoolsPage(),
  Storage: () => new StoragePage(),
  Usage: () => new UsagePage(readAgain),
  Events: () => new EventsPage(readAgain),
  Settings: () => new SettingsPage(),
};

/** How often a page asks for output, and for everything while the watch is broken. */
const ASK_EVERY_MS = 700;
/** How often it reads without a delta: times and the use of GPUs change without any. */
const REFRESH_EVERY_MS = 5_000;
/** A viewer takes at most a tenth of the mesh's time in the long run, and so much at once. */
const PAUSE_PER_WORK = 9;
const BURST_MS = 300;
/** A read that waits for a daemon or an election is no work of the mesh. So the shortest of so many reads counts. */
const READS_COMPARED = 3;
/** After this time without a reply, the page says that it may be out of date. */
const STALL_MS = 3_000;

let shownPlace = place();
let page = pageAt(shownPlace);
/** A screen reader begins at the heading of a page that somebody has opened, unless they are typing a search. */
let isNew = false;
let trouble = "";
/** The HTTPS port of a daemon wants a token. */
let needsToken = false;
let isStalled = false;
let isKnown = false;
let wake = (): void => undefined;
let hasChanged = false;
/** The user waits for the next read, so no pause comes before it or is owed for it. */
let isAwaited = true;
/** Until when (`performance.now`) the page would have to rest for all that it has read. */
let paidUntilMs = 0;
let readsMs: readonly number[] = Array.from({ length: READS_COMPARED }, () => 0);
const watch = new MeshWatch(() => {
  if (!hasChanged) setTimeout(() => hasChanged && wake(), debtMs());
  hasChanged = true;
});

function debtMs(): number {
  return Math.max(0, paidUntilMs - PAUSE_PER_WORK * BURST_MS - performance.now());
}

/** Also if a read is under way, which began before the user's change. */
function readAgain(): void {
  isAwaited = true;
  wake();
}

function pageAt(hash: string): Page {
  if (hash === SEARCH_PLACE) return new SearchPage();
  if (hash === COMPARE_PLACE) return new ComparePage();
  if (hash === "#/mesh") return new SettingsPage();
  for (const [name, open] of Object.entries(menu)) if (hash === `#/${name.toLowerCase()}`) return open();
  const task = /^#\/job\/(\d{1,15})_(\d{1,9})$/.exec(hash);
  if (task !== null) return new TaskRedirect(Number(task[1]), Number(task[2]));
  const [, kind = "", name = ""] = /^#\/([a-z]+)\/([\w.-]{1,253})$/.exec(hash) ?? [];
  return Object.hasOwn(pages, kind) ? pages[kind as Kind](name, readAgain) : new Overview(readAgain);
}

function draw(): void {
  document.title = `${page.title} · gpumesh`;
  const warning = trouble !== "" && !needsToken && h("p", { role: "alert" }, trouble);
  const stall =
    isStalled && trouble === "" && h("p", { role: "status", class: "stall" }, "Waiting for the mesh …");
  const main = needsToken ? logInView(trouble, readAgain) : page.view();
  render(
    [header(needsToken ? [] : Object.keys(menu)), h("main", { key: place() }, warning, main, stall)],
    document.body,
  );
}

/** Resolves after the time, but not while nobody sees the page or it needs a token; at once when somebody does something. */
function rest(ms: number): Promise<void> {
  return new Promise((resolve) => {
    wake = resolve;
    if (!document.hidden && !needsToken) setTimeout(resolve, ms);
  });
}

addEventListener("hashchange", () => {
  if (place() !== shownPlace) {
    shownPlace = place();
    page = pageAt(shownPlace);
    isNew = shownPlace !== SEARCH_PLACE;
    if (!needsToken) trouble = "";
    scrollTo(0, 0);
  }
  draw();
  readAgain();
});
addEventListener("keydown", focusSearch);
document.addEventListener("visibilitychange", () => (document.hidden ? watch.close() : wake()));

/** Exchanges a link for its token, and takes it out of the address. */
async function openLink(): Promise<void> {
  const linkToken = /^#link=(.*)$/.exec(location.hash)?.[1];
  if (linkToken === undefined) return;
  history.replaceState(null, "", "#/");
  keepToken((await call<{ token: string }>("OpenLink", { linkToken })).token);
  isKnown = false;
}

/** The watch may hang on the daemon that does not answer, so it begins anew. */
function noteStall(): void {
  isStalled = true;
  watch.close();
  draw();
}

onRedraw(draw);
shareLogIn(() => isKnown, readAgain);
draw();
for (;;) {
  const asked = page;
  const begunMs = performance.now();
  const isFree = isAwaited;
  hasChanged = false;
  isAwaited = false;
  const stallTimer = setTimeout(noteStall, STALL_MS);
  try {
    await openLink();
    if (!isKnown) await learnRole();
    if (!document.hidden) watch.open();
    [isKnown, needsToken] = [true, false];
    await asked.readOn(draw);
    trouble = "";
  } catch (error) {
    needsToken = error instanceof Refusal && error.code === "unauthenticated";
    isKnown &&= !needsToken;
    trouble = error instanceof Error ? error.message : String(error);
  }
  clearTimeout(stallTimer);
  isStalled = false;
  readsMs = [...readsMs.slice(1), trouble === "" ? performance.now() - begunMs : 0];
  if (!isFree) paidUntilMs = Math.max(paidUntilMs, begunMs) + (1 + PAUSE_PER_WORK) * Math.min(...readsMs);
  if (asked !== page) continue;
  draw();
  if (isNew) document.querySelector("h1")?.focus({ preventScroll: true });
  isNew = false;
  const isTold = watch.isLive && trouble === "" && page.isFlowing !== true;
  if (!isAwaited) await rest(Math.max(debtMs(), hasChanged ? 0 : isTold ? REFRESH_EVERY_MS : ASK_EVERY_MS));
}
