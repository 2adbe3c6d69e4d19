import { describeTimeLimit } from "../model/text/time-limit.ts";
import { h, type ComponentChild } from "preact";
import type { Job__Output as Job } from "../proto/gen/gpumesh/v1/Job.ts";
import { formButton, textField } from "./action-form.ts";
import { jobNumber } from "./words.ts";

/** A button that opens the options of `gpumesh job update` as a form. */
export function updateButton(job: Job, changed: () => void): ComponentChild {
  const fields = [
    textField("priority", "Priority", "low, normal, high, or -1000 to 1000"),
    textField("time", `Time limit (now ${describeTimeLimit(job) || "none"})`, "12h, +2h or none"),
    job.trial === null && textField("name", "Name", job.name),
    (job.state === "queued" || job.array !== null) && [
      textField("pool", "Pool", job.pool),
      textField("begin", "Earliest start", "2h or now"),
    ],
    h("small", { class: "quiet" }, "Empty fields stay as they are."),
  ];
  return formButton(
    {
      opener: "Update",
      heading: `Update job ${jobNumber(job)}`,
      title: "Save",
      needs: "contributor",
      call: "ChangeJob",
      request: (filled) => ({ ...filled, jobId: job.id, action: "update" }),
      answered: ({ remark }: { readonly remark?: string }) => remark && alert(remark),
    },
    fields,
    changed,
  );
}
