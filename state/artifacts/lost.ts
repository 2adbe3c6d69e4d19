import type { JobRecord, Outcome } from "../../model/job/job.ts";
import { INFRASTRUCTURE_EXIT_CODE } from "../interruption.ts";
import type { StateView } from "../state-view.ts";
import { holdersOf, ofSpec } from "./catalogue.ts";

/** The end of a job that could not fetch an upload, if no member holds one. Null while it can wait. */
export function afterLostUpload(view: StateView, { id, spec }: JobRecord): Outcome | null {
  const lost = ofSpec(id, spec).find((artifact) => holdersOf(view, artifact).length === 0);
  if (lost === undefined) return null;
  const reason = `${lost.title} is lost, because all nodes that held it have lost it or left the mesh: upload it again for a new job`;
  return { kind: "fail", exitCode: INFRASTRUCTURE_EXIT_CODE, reason };
}
