import { h, type ComponentChild } from "preact";
import type { Explanation__Output as Explanation } from "../proto/gen/gpumesh/v1/Explanation.ts";
import type { JobChange__Output as Change } from "../proto/gen/gpumesh/v1/JobChange.ts";
import type { NodeWait__Output as NodeWait } from "../proto/gen/gpumesh/v1/NodeWait.ts";
import { toShortPath } from "../model/job/long-names.ts";
import { actionButton, type Action } from "./actions.ts";
import { cancelAction, jobAction } from "./job-actions.ts";
import { linkTo, withLinks } from "./links.ts";
import { tableSection, type Column } from "./table.ts";
import { time } from "./words.ts";

const WAIT_COLUMNS: readonly Column<NodeWait>[] = [
  { title: "Node", of: ({ node }) => linkTo("node", node) },
  { title: "Reason", of: ({ fits, reason }) => (fits ? "fits" : withLinks(reason)), look: "reason" },
];

/** The answer of `gpumesh job why`, with a button for each change that needs no new submit. */
export function adviceView({ changes, wait, starts }: Explanation, changed: () => void): ComponentChild {
  const rows = changes.map((change) => {
    const { command, kind, to, losses } = change;
    const action = actionFor(change);
    const advice = command
      ? h("code", null, command)
      : to === ""
        ? ["Submit it without ", h("code", null, toShortPath(kind))]
        : ["Submit it with ", h("code", null, `${toShortPath(kind)}: ${to}`)];
    const cost =
      losses && h("div", { class: "quiet" }, kind === "cancel" ? "cancels " : "preempts ", withLinks(losses));
    return h("li", { key: kind }, h("div", null, advice, cost), action && actionButton(action, changed));
  });
  return [
    rows.length === 0 &&
      wait === null &&
      h("p", { class: "quiet" }, "The line above says why the job waits."),
    starts &&
      h(
        "p",
        null,
        `Nine in ten of such jobs start between ${time(starts.nineInTenFromMs)} and ${time(starts.nineInTenToMs)}.`,
      ),
    rows.length > 0 &&
      h(
        "section",
        null,
        h("h2", null, "Any one of these would start it now"),
        h("ul", { class: "job-advice" }, rows),
      ),
    tableSection("Nodes considered", WAIT_COLUMNS, wait?.nodes ?? []),
  ];
}

function actionFor({ kind, to, preempts, request, losses }: Change): Action | null {
  if (kind === "cancel")
    return cancelAction(
      `Cancel job ${to}`,
      Number(to),
      `Cancel ${losses ?? `job ${to}`}, so that this one starts?`,
    );
  if (kind === "resume")
    return { ...jobAction(`Resume ${to}`, "ResumeNodes", { nodes: [to] }), needs: "operator" };
  if (!request) return null;
  const title = request.time ? `Set time limit ${request.time}` : `Set ${kind} ${to}`;
  return jobAction(
    title,
    "ChangeJob",
    request,
    preempts.length === 0 ? undefined : `Preempt ${losses ?? `job ${preempts.join(", ")}`}?`,
  );
}
