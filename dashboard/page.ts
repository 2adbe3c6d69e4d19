import { h, render, type ComponentChild } from "preact";
import { learnRole } from "./actions.ts";
import { Refusal } from "./calls.ts";
import { JobPage } from "./job-page.ts";
import type { Kind } from "./links.ts";
import { logInView, logOutButton } from "./log-in.ts";
import { MeshPage } from "./mesh-page.ts";
import { NodePage } from "./node-page.ts";
import { Overview } from "./overview.ts";
import { PoolPage } from "./pool-page.ts";
import { SweepPage } from "./sweep-page.ts";

/** What the link shows. It asks the mesh for news when it is told to, and knows how it looks. */
interface Page {
  readonly title: string;
  readOn(): Promise<void>;
  view(): ComponentChild;
}

/** The pages of what has a name or number. `changed` is called when there is something new to show. */
const pages: Readonly<Record<Kind, (name: string, changed: () => void) => Page>> = {
  job: (id, changed) => new JobPage(Number(id), changed),
  node: (name, changed) => new NodePage(name, changed),
  pool: (name, changed) => new PoolPage(name, changed),
  sweep: (id, changed) => new SweepPage(Number(id), changed),
};

const pauseMs = 700;
/** Pauses grow with the time that the mesh takes, so that a viewer never costs more than a tenth of it. */
const pausePerWork = 9;

let page = pageAt(location.hash);
/** A screen reader begins at the heading of a page that somebody has opened. */
let isNew = false;
let trouble = "";
/** The HTTPS port of a daemon wants a token. */
let needsToken = false;
let wake = (): void => undefined;

function pageAt(hash: string): Page {
  if (hash === "#/mesh") return new MeshPage();
  const [, kind = "", name = ""] = /^#\/([a-z]+)\/([\w.-]{1,253})$/.exec(hash) ?? [];
  return Object.hasOwn(pages, kind) ? pages[kind as Kind](name, () => wake()) : new Overview();
}
function draw(): void {
  document.title = `${page.title} · gpumesh`;
  const isAtEnd = logs().map((log) => log.scrollHeight - log.scrollTop - log.clientHeight < 40);
  const links = h("nav", null, h("a", { href: "#/" }, "gpumesh"), h("a", { href: "#/mesh" }, "Mesh"));
  const warning = trouble !== "" && !needsToken && h("p", { role: "alert" }, trouble);
  const main = needsToken ? logInView(trouble, () => wake()) : page.view();
  render(
    [h("header", null, links, warning, logOutButton()), h("main", { key: location.hash }, main)],
    document.body,
  );
  // A log stays at its end unless somebody has scrolled up.
  for (const [index, log] of logs().entries()) if (isAtEnd[index] !== false) log.scrollTop = log.scrollHeight;
}

function logs(): readonly Element[] {
  return [...document.querySelectorAll(".log")];
}

/** Resolves after the time, but not while nobody sees the page or it needs a token; at once when somebody does something. */
function rest(ms: number): Promise<void> {
  return new Promise((resolve) => {
    wake = resolve;
    if (!document.hidden && !needsToken) setTimeout(resolve, ms);
  });
}

addEventListener("hashchange", () => {
  page = pageAt(location.hash);
  isNew = true;
  draw();
  scrollTo(0, 0);
  wake();
});
document.addEventListener("visibilitychange", () => wake());

draw();
let isKnown = false;
for (;;) {
  const asked = page;
  const begunMs = performance.now();
  try {
    if (!isKnown) await learnRole();
    [isKnown, needsToken] = [true, false];
    await asked.readOn();
    trouble = "";
  } catch (error) {
    needsToken = error instanceof Refusal && error.code === "unauthenticated";
    isKnown &&= !needsToken;
    trouble = error instanceof Error ? error.message : String(error);
  }
  if (asked !== page) continue;
  draw();
  if (isNew) document.querySelector("h1")?.focus({ preventScroll: true });
  isNew = false;
  await rest(Math.max(pauseMs, pausePerWork * (performance.now() - begunMs)));
}
