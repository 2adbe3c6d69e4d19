import { defined } from "../../model/defined.ts";
import { mapComponents } from "../../model/job/component-specs.ts";
import type { JobSpec } from "../../model/job/job.ts";
import { formatOf } from "../../state/format.ts";
import type { StateView } from "../../state/state-view.ts";

/** A new job gets bash, once all nodes can give it that. A rerun keeps the shell of the earlier job. */
export function withCommandShell(view: StateView, whole: JobSpec): JobSpec {
  const byDefault = whole.rerunOf === undefined ? ("bash" as const) : undefined;
  return mapComponents(whole, ({ commandShell = byDefault, ...spec }) => ({
    ...spec,
    ...(formatOf(view) >= 11 && defined({ commandShell })),
  }));
}
