import { h, type ComponentChild } from "preact";
import type { GetUsageReply__Output as GetUsageReply } from "../proto/gen/gpumesh/v1/GetUsageReply.ts";
import type { UsageLine__Output as UsageLine } from "../proto/gen/gpumesh/v1/UsageLine.ts";
import { listUsageColumns } from "../model/text/usage-columns.ts";
import { meter, percent, tiles } from "./amounts.ts";
import { call } from "./calls.ts";
import { empty, loading } from "./controls.ts";
import { Chart } from "./chart.ts";
import { Choice, titleBar } from "./choice.ts";
import { userLink } from "./links.ts";
import { tableSection, type Column } from "./table.ts";

const KEYS = { user: "User", workspace: "Workspace", pool: "Pool" };
const OTHERS = "(others)";
const DAY_MS = 86_400_000;
/** Weeks begin on Monday, in UTC. */
const A_MONDAY_MS = Date.UTC(1970, 0, 5);
const WEEK_MS = 7 * DAY_MS;
const SERIES_MAX = 6;
const ROWS_MAX = 200;
/** Each sum visits all jobs. */
const READ_EVERY_MS = 60_000;

/** The report of `gpumesh usage`. */
export class UsagePage {
  readonly title = "Usage";
  readonly #by: Choice<keyof typeof KEYS>;
  readonly #since: Choice<`${number}d`>;
  #read = { query: "", atMs: 0, sinceMs: 0 };
  #sums: readonly (readonly UsageLine[])[] | null = null;

  constructor(changed: () => void) {
    this.#by = new Choice("by", ["user", "workspace", "pool"], changed);
    this.#since = new Choice("since", ["90d", "30d", "7d"], changed);
  }

  async readOn(): Promise<void> {
    const [key, since] = [this.#by.value, this.#since.value];
    const query = `${key} ${since}`;
    if (query === this.#read.query && performance.now() - this.#read.atMs < READ_EVERY_MS) return;
    const sinceMs = Date.now() - Number(since.slice(0, -1)) * DAY_MS;
    const replies = await Promise.all(
      [[], [key], ["week", key]].map((by) => call<GetUsageReply>("GetUsage", { by, sinceMs })),
    );
    this.#sums = replies.map(({ lines }) =>
      lines.toSorted((a, b) => b.gpuHours - a.gpuHours || b.slotHours - a.slotHours),
    );
    this.#read = { query, atMs: performance.now(), sinceMs };
  }

  view(): ComponentChild {
    if (this.#sums === null) return loading();
    const [[total] = [], byKey = [], byWeek = []] = this.#sums;
    const key = this.#by.value;
    const heading = titleBar(
      h("h1", { tabIndex: -1 }, this.title),
      this.#by.view("Group by"),
      this.#since.view("Period"),
    );
    const [firstDay] = new Date(this.#read.sinceMs).toISOString().split("T");
    if (total === undefined) return [heading, empty("No usage", "No job ran in this period.")];
    return [
      heading,
      tiles([
        [
          "GPU-hours",
          h("span", { title: total.gpuHours.toFixed(4) }, total.gpuHours.toFixed(1)),
          `${total.slotHours.toFixed(1)} slot-hours`,
        ],
        total.idleShare !== undefined && ["Idle", percent(total.idleShare), "of the sampled GPU time"],
        ["Jobs", total.jobs, `${total.succeeded} succeeded`],
      ]),
      h("p", { class: "quiet" }, `Jobs that ended on ${firstDay} (UTC) or later, or still run.`),
      weeklyChart(byKey, byWeek, this.#read.sinceMs),
      usageTable(`By ${key}`, [KEYS[key]], byKey),
      usageTable(
        "By week",
        ["Week of", KEYS[key]],
        byWeek.toSorted(({ by: [a = ""] }, { by: [b = ""] }) => b.localeCompare(a)),
      ),
      h(
        "p",
        { class: "quiet" },
        byWeek.length > ROWS_MAX && `A table shows at most ${ROWS_MAX} rows. `,
        "A job counts in the week in which it ended. In a terminal: ",
        h("code", null, `gpumesh usage --by week,${key} --since ${this.#since.value}`),
      ),
    ];
  }
}

/** A bar for each week, split among the first of `ranked` and all others. Without GPU-hours it shows slot-hours. */
function weeklyChart(
  ranked: readonly UsageLine[],
  byWeek: readonly UsageLine[],
  sinceMs: number,
): ComponentChild {
  const hasGpus = ranked.some(({ gpuHours }) => gpuHours > 0);
  const firstMs = sinceMs - ((sinceMs - A_MONDAY_MS) % WEEK_MS);
  const weeks = Array.from(
    { length: Math.ceil((Date.now() - firstMs) / WEEK_MS) },
    (_, index) => firstMs + index * WEEK_MS,
  );
  const named = ranked.slice(0, SERIES_MAX).flatMap(({ by: [name] }) => name || []);
  const groups = Map.groupBy(byWeek, ({ by: [, name = ""] }) => (named.includes(name) ? name : OTHERS));
  const hours = (name: string, weekMs: number): number =>
    (groups.get(name) ?? [])
      .filter(({ by: [week = ""] }) => Date.parse(week) === weekMs)
      .reduce((sum, line) => sum + (hasGpus ? line.gpuHours : line.slotHours), 0);
  return h(Chart, {
    title: `${hasGpus ? "GPU" : "Slot"}-hours per week`,
    shape: "bars",
    lines: [...named, OTHERS]
      .filter((name) => groups.has(name))
      .map((name) => ({ name, points: weeks.map((ms) => [ms, hours(name, ms)] as const) })),
    xText: (ms) =>
      new Date(ms).toLocaleDateString(undefined, { day: "numeric", month: "short", timeZone: "UTC" }),
    yText: (value) => `${value < 1 ? Number(value.toPrecision(2)) : Number(value.toFixed(1))} h`,
  });
}

function usageTable(title: string, keys: readonly string[], lines: readonly UsageLine[]): ComponentChild {
  const most = Math.max(...lines.map(({ gpuHours }) => gpuHours));
  const columns: readonly Column<UsageLine>[] = [
    ...keys.map((key, index): Column<UsageLine> => ({
      title: key,
      of: ({ by }) => (key === KEYS.user ? userLink(by[index]) : by[index]) || OTHERS,
    })),
    { title: "Jobs", of: ({ jobs }) => jobs, look: "numeric" },
    { title: "Succeeded", of: ({ succeeded }) => succeeded, look: "numeric" },
    { title: "Slot-hours", of: ({ slotHours }) => slotHours.toFixed(1), look: "numeric" },
    ...listUsageColumns(lines).map(([title, of]): Column<UsageLine> => ({ title, of, look: "numeric" })),
    { title: "GPU-hours", of: ({ gpuHours }) => meter(gpuHours, most, gpuHours.toFixed(1)), look: "numeric" },
  ];
  return tableSection(title, columns, lines.slice(0, ROWS_MAX));
}
