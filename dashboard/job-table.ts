import { h, type ComponentChild } from "preact";
import type { JobSummary__Output as JobSummary } from "../proto/gen/gpumesh/v1/JobSummary.ts";
import { reasonWithWarnings } from "../model/text/reason-with-warnings.ts";
import { ago } from "./amounts.ts";
import { linkTo, withLinks, userLink } from "./links.ts";
import { arrayProgress, sweepProgress } from "./progress.ts";
import type { Column } from "./table.ts";
import { jobNumber, span, withLocalTimes } from "./words.ts";

/** A shorter reason needs no folding. */
const LINE_CHARACTERS = 44;

/** The sort keys are those of SearchJobs. */
export const jobColumns: readonly Column<JobSummary>[] = [
  { title: "ID", of: jobNumber, sortKey: "id" },
  { title: "Name", of: nameView, look: "name", sortKey: "name" },
  { title: "State", of: stateMark, sortKey: "state" },
  { title: "User", of: ({ user }) => userLink(user), look: "fact", sortKey: "user" },
  { title: "Size", of: ({ kind, size }) => size && (kind === "job" ? size : `${size} each`), look: "fact" },
  { title: "Submitted", of: ({ submittedAtMs }) => ago(submittedAtMs), look: "fact" },
  {
    title: "Run time",
    of: ({ elapsedMs }) => elapsedMs > 0 && span(elapsedMs),
    look: "numeric",
    sortKey: "-time",
  },
  {
    title: "Command",
    of: ({ command }) => command && h("code", { class: "command", title: command }, command),
    look: "reason",
  },
  {
    title: "Details",
    of: ({ array, sweep, reason, warning }) => [
      array && arrayProgress(array),
      sweep && sweepProgress(sweep),
      reasonLine(reasonWithWarnings({ reason, warning })),
    ],
    look: "reason",
  },
];

export function stateMark({
  state,
  displayState: word = state,
}: Pick<JobSummary, "state" | "displayState">): ComponentChild {
  return h("span", { class: `state ${word}` }, word);
}

/** A few lines, which unfold. Folded, a failure begins with the program's own error. */
export function reasonLine(reason: string): ComponentChild {
  if (reason.length <= LINE_CHARACTERS) return reason !== "" && withLinks(reason);
  const [origin = ""] = /^\S+ on node \S+ exited with code \d+: /.exec(reason) ?? [];
  return h(
    "details",
    { class: "fold" },
    h("summary", null, h("span", null, origin), withLocalTimes(reason).slice(origin.length)),
  );
}

function nameView({ id, kind, name, array }: JobSummary): ComponentChild {
  return [
    linkTo(kind === "sweep" ? "sweep" : "job", id, name),
    kind !== "job" && h("small", { class: "tag" }, array?.items ? "map" : kind),
  ];
}
