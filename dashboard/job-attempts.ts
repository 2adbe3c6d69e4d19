import { h, type ComponentChild } from "preact";
import type { Attempt__Output as Attempt } from "../proto/gen/gpumesh/v1/Attempt.ts";
import type { AttemptPart__Output as Part } from "../proto/gen/gpumesh/v1/AttemptPart.ts";
import type { Job__Output as Job } from "../proto/gen/gpumesh/v1/Job.ts";
import { ago } from "./amounts.ts";
import { nodeLinks } from "./job-facts.ts";
import { stateMark } from "./job-table.ts";
import { linkTo, withLinks } from "./links.ts";
import { table, tableSection, type Column } from "./table.ts";
import { span } from "./words.ts";

const PART_COLUMNS: readonly Column<Part>[] = [
  { title: "Node", of: ({ node }) => linkTo("node", node), look: "fact" },
  { title: "GPUs", of: ({ gpus, gpuPart }) => gpuPart || gpus.length, look: "numeric" },
  { title: "Slots", of: ({ slots, exactSlots }) => exactSlots ?? slots, look: "numeric" },
  { title: "Commands", of: ({ commands }) => commands.join(", "), look: "name" },
  {
    title: "State",
    of: ({ isReleased, progress, activity }) => `${isReleased ? "released" : progress} ${activity}`,
    look: "reason",
  },
];

/** Newest first. Only an active attempt says what it holds on each node. */
export function attemptsView({ id, state, displayState = state, attempts }: Job): ComponentChild {
  const columns: readonly Column<Attempt>[] = [
    {
      title: "Attempt",
      of: ({ number }) => h("a", { href: `#/job/${id}?tab=log&attempt=${number}` }, `Log of ${number}`),
    },
    { title: "State", of: ({ outcome }) => stateMark({ state: outcome || displayState }) },
    { title: "Nodes", of: ({ parts }) => nodeLinks(parts.map(({ node }) => node)) },
    { title: "Started", of: ({ startedAtMs }) => ago(startedAtMs), look: "fact" },
    {
      title: "Ran",
      of: ({ startedAtMs, endedAtMs }) => startedAtMs > 0 && span((endedAtMs || Date.now()) - startedAtMs),
      look: "numeric",
    },
    { title: "Details", of: detailsView, look: "name" },
  ];
  const active = attempts.find(({ outcome }) => outcome === "");
  return [table(columns, attempts.toReversed()), tableSection("Nodes", PART_COLUMNS, active?.parts ?? [])];
}

function detailsView({ reason, resumedFromMs }: Attempt): ComponentChild {
  return [
    resumedFromMs > 0 && h("div", null, "resumed after the save of ", ago(resumedFromMs)),
    withLinks(reason),
  ];
}
