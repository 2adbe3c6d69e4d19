import type { MeshEvent } from "../../model/events/mesh-event.ts";
import { publicName } from "../../model/job/default-name.ts";
import type { StateView } from "../state-view.ts";

/** The event with the name of its job that everybody may see. */
export function toPublicEvent(view: StateView, event: MeshEvent): MeshEvent {
  const job = event.job === undefined ? undefined : (view.job(event.job) ?? view.array(event.job));
  if (job === undefined) return event;
  return { ...event, text: event.text.replaceAll(job.spec.name, publicName(job.spec)) };
}
