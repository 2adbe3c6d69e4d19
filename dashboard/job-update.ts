import { h, type ComponentChild } from "preact";
import type { Job__Output as Job } from "../proto/gen/gpumesh/v1/Job.ts";
import { actionButton, may, type Action } from "./actions.ts";
import { jobNumber } from "./words.ts";

const ID = "job-update";

/** A button that opens the options of `gpumesh job update` as a form. */
export function updateButton(job: Job, changed: () => void): ComponentChild {
  const update: Action = {
    title: "Save",
    needs: "contributor",
    call: "ChangeJob",
    request: () => {
      const filled = [...new FormData(form())].filter(([, value]) => value !== "");
      return { ...Object.fromEntries(filled), jobId: job.id, action: "update" };
    },
    answered: () => {
      form()?.reset();
      form()?.hidePopover();
    },
  };
  if (!may(update.needs)) return null;
  return [
    h("button", { popoverTarget: ID }, "Update"),
    h(
      "form",
      { id: ID, popover: "auto", onSubmit: (event: Event) => event.preventDefault() },
      h("h2", null, `Update job ${jobNumber(job)}`),
      field("priority", "Priority", "low, normal, high, or -1000 to 1000"),
      field("time", "Time limit", "12h, +2h or none"),
      job.trial === null && field("name", "Name", job.name),
      (job.state === "queued" || job.array !== null) && [
        field("pool", "Pool", job.pool),
        field("begin", "Earliest start", "2h or now"),
      ],
      h("small", { class: "quiet" }, "Empty fields stay as they are."),
      actionButton(update, changed),
    ),
  ];
}

function field(name: string, label: string, placeholder: string): ComponentChild {
  return h("label", null, label, h("input", { name, placeholder, autocomplete: "off" }));
}

function form(): HTMLFormElement | undefined {
  return document.forms.namedItem(ID) ?? undefined;
}
