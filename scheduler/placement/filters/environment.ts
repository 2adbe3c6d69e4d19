import { whyNotInEnvironment } from "../../../model/job/uploaded-environment.ts";
import type { Filter } from "../filter.ts";

/** A node can run the environment that was uploaded with the job. */
export const environment: Filter = {
  name: "environment",
  check: ({ kind }, { spec }) => kind === null || whyNotInEnvironment(spec, kind.platform) === null,
  explain: ({ traits: { kind } }, { spec }) =>
    (kind && whyNotInEnvironment(spec, kind.platform)) ?? "can run its environment",
};
