import { defined } from "../../../model/defined.ts";
import type { SelectedJobs, Selection } from "../../../model/job/selection/selection.ts";
import type { Connection } from "../connection.ts";

export interface SelectionCalls {
  /**
   * The jobs, arrays and sweeps that words and filters mean, as on the command line: `{ words: ["exp*"], purpose: "wait" }`.
   * Rejects if a word means none.
   */
  selectJobs(selection: Selection): Promise<SelectedJobs>;
}

export function selectionCalls(connection: Connection): SelectionCalls {
  return {
    selectJobs: ({ words = [], states = [], user, purpose }) =>
      connection.unary("selectJobs", {
        words: [...words],
        states: [...states],
        ...defined({ user, purpose }),
      }),
  };
}
