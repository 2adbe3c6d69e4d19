import { h, type ComponentChild } from "preact";
import type { ListNodesReply__Output as Reply } from "../proto/gen/gpumesh/v1/ListNodesReply.ts";
import type { Node__Output as Node } from "../proto/gen/gpumesh/v1/Node.ts";
import type { Pool__Output as Pool } from "../proto/gen/gpumesh/v1/Pool.ts";
import { formButton, textField } from "./action-form.ts";
import { actionButton } from "./actions.ts";

const HOUR_MS = 3_600_000;

/** The values of `deadlineAfterMs`. */
const DEADLINES = {
  "Let them finish": 0,
  "Requeue them now": 1,
  "Requeue them in 1 hour": HOUR_MS,
  "Requeue them in 6 hours": 6 * HOUR_MS,
  "Requeue them in 24 hours": 24 * HOUR_MS,
};

const KEEP = "keep";

interface Target {
  readonly name: string;
  readonly request: { readonly nodes: readonly string[] } | { readonly pool: string };
  readonly isDrained: boolean;
  /** Unix ms; 0 for none. */
  readonly deadlineMs: number;
  readonly effect: string;
}

export function nodeDrainButtons({ name, drain }: Node, changed: () => void): ComponentChild {
  const effect = "The node takes no new jobs until you resume it.";
  const deadlineMs = drain?.deadlineMs ?? 0;
  return buttons(
    { name, request: { nodes: [name] }, isDrained: drain !== null, deadlineMs, effect },
    changed,
  );
}

export function poolDrainButtons(pool: Pool, nodes: readonly Node[], changed: () => void): ComponentChild {
  const isDrained = pool.drained === true;
  const machines = pool.plan ? " Its idle machines are deleted, and it gets no new ones." : "";
  const effect = `The pool takes no new jobs until you resume it.${machines}`;
  // Nodes with a drain of their own may have another deadline, which must not become the pool's.
  const deadlines = new Set(isDrained ? nodes.flatMap(({ drain }) => drain?.deadlineMs ?? []) : []);
  const [deadlineMs = 0] = deadlines.size === 1 ? deadlines : [];
  const request = { pool: pool.name };
  return buttons({ name: `pool ${pool.name}`, request, isDrained, deadlineMs, effect }, changed);
}

function buttons(
  { name, request, isDrained, deadlineMs, effect }: Target,
  changed: () => void,
): ComponentChild {
  const shared = {
    needs: "operator",
    answered: ({ remarks }: Reply) => remarks.length > 0 && alert(remarks.join("\n")),
  } as const;
  const choices = { ...(deadlineMs > 0 && { "Keep the deadline": KEEP }), ...DEADLINES };
  const options = Object.entries(choices).map(([title, value]) => h("option", { value }, title));
  return h(
    "div",
    { class: "job-tools" },
    formButton(
      {
        ...shared,
        opener: isDrained ? "Change drain" : "Drain",
        heading: `Drain ${name}`,
        title: `Drain ${name}`,
        call: "DrainNodes",
        request: ({ reason = "", deadline }) => ({
          ...request,
          reason,
          deadlineAfterMs: deadline === KEEP ? Math.max(1, deadlineMs - Date.now()) : Number(deadline),
        }),
      },
      [
        h("div", null, effect),
        textField("reason", "Reason", "optional; everybody sees it"),
        h("label", null, "Running jobs", h("select", { name: "deadline" }, options)),
      ],
      changed,
    ),
    isDrained &&
      actionButton({ ...shared, title: "Resume", call: "ResumeNodes", request: () => request }, changed),
  );
}
