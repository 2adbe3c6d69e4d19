import { TIMEOUTS as COMPLETION_TIMEOUTS } from "../../../cli/commands/completion/completion.ts";
import { TIMEOUTS } from "../../../cli/commands/status.ts";
import { DEFAULT_RETENTION_POLICY } from "../../../daemon/disk-space/retention-policy.ts";
import { NODE_TIMEOUT_MS_DEFAULT } from "../../../model/job/pause.ts";
import { days, itStates, minutes, percent } from "./stated.ts";

itStates("docs/troubleshooting.md", [
  `keeps logs for ${days(DEFAULT_RETENTION_POLICY.outputMs)} after the job's end`,
  `logs take more than ${percent(DEFAULT_RETENTION_POLICY.outputShare)} of its disk`,
  `gives up after ${TIMEOUTS.unanswered} s, or after ${TIMEOUTS.answered} s if daemons answer`,
]);

itStates("docs/quickstart.md", [`restarts by itself within about ${minutes(NODE_TIMEOUT_MS_DEFAULT)}`]);

itStates("docs/reference/submitting.md", [`The shell waits up to ${COMPLETION_TIMEOUTS.answered} s`]);
