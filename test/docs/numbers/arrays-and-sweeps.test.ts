import { ITEM_BYTES_MAX } from "../../../cli/commands/map/local-items.ts";
import { BATCH_DEFAULT } from "../../../cli/commands/map/submit-map.ts";
import { OUTPUT_LIMITS } from "../../../daemon/agent/metrics/metric-watch.ts";
import { RANKED_MAX } from "../../../daemon/api/jobs/present-trials.ts";
import { AT_ONCE_DEFAULT, DIVISOR_DEFAULT, TRIALS_CHECKED_MAX } from "../../../jobfile/sweep/sweep-file.ts";
import { INPUT_TASKS_MAX } from "../../../model/job/inputs.ts";
import { ITEMS_MAX } from "../../../model/job/items.ts";
import { ARRAY_INDEX_MAX } from "../../../model/job/job-array.ts";
import { POINTS_MAX } from "../../../model/metrics/learning-curve.ts";
import { CHAIN_TASKS_MAX } from "../../../state/files/chain-limit.ts";
import { count, itStates, mebibytes } from "./stated.ts";

itStates("docs/jobs/arrays.md", [`Indexes go from 0 to ${ARRAY_INDEX_MAX}`]);

itStates("docs/reference/chains.md", [
  `with more than ${INPUT_TASKS_MAX} jobs`,
  `more than ${CHAIN_TASKS_MAX} of these`,
]);

itStates("docs/jobs/map.md", [
  `up to ${count(ITEMS_MAX)} items`,
  `items per task, ${BATCH_DEFAULT} by default`,
]);

itStates("docs/reference/map.md", [`must be shorter than ${(ITEM_BYTES_MAX + 1) / 1_024} KiB`]);

itStates("docs/jobs/sweeps.md", [`at the same time; default ${AT_ONCE_DEFAULT}`]);

itStates("docs/reference/sweeps.md", [
  `checks up to ${2 * TRIALS_CHECKED_MAX} of the trials`,
  `rank up to ${count(RANKED_MAX)} trials`,
]);

itStates("docs/jobs/early-stopping.md", [
  `falls more than ${mebibytes(OUTPUT_LIMITS.backlogBytes)} behind`,
  `reads only the last ${mebibytes(OUTPUT_LIMITS.backlogBytes)}`,
  `thinned to at most ${count(POINTS_MAX)} points`,
  `\`divisor\` is ${DIVISOR_DEFAULT} by default`,
]);
