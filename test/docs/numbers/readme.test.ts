import { NODE_TIMEOUT_MS_DEFAULT, SPOT_NODE_TIMEOUT_MS_DEFAULT } from "../../../model/job/pause.ts";
import { MIN_RUN_SECONDS_DEFAULT } from "../../../model/pool/pool-rules.ts";
import { itStates, minutes, seconds } from "./stated.ts";

itStates("README.md", [
  `a job first runs for ${minutes(MIN_RUN_SECONDS_DEFAULT * 1_000)}`,
  `pauses for up to ${minutes(NODE_TIMEOUT_MS_DEFAULT)}`,
  `waits ${seconds(SPOT_NODE_TIMEOUT_MS_DEFAULT)} for a lost spot node`,
]);
