import { BACKGROUND_MIB_MAX, RESERVED_SHARE_MAX } from "../../../daemon/agent/gpus/gpu-users.ts";
import { BACKOFF } from "../../../daemon/agent/pool/pool-hooks.ts";
import { SETUP_RETRY_MS } from "../../../daemon/agent/pool/pool-tasks.ts";
import { VALID_MAX_MS } from "../../../daemon/api/nodes/join-token-calls.ts";
import { TIMING } from "../../../daemon/hardware/inventory-watch.ts";
import { SITE_ROUND_TRIP_MS_MAX } from "../../../daemon/node/link-watch.ts";
import { HEALTH_INTERVAL_MS } from "../../../daemon/node/own-facts.ts";
import {
  CHECK_INTERVAL_DEFAULT,
  CHECK_TIMEOUT_DEFAULT,
  HOOK_TIMEOUT_DEFAULT,
  SETUP_TIMEOUT_DEFAULT,
} from "../../../jobfile/pool-file.ts";
import { SUSPICIONS_MAX } from "../../../model/node/node.ts";
import { SUSPECT_SHARE_MAX } from "../../../state/nodes/suspicion.ts";
import { days, gibibytes, hours, itStates, minutes, percent, seconds } from "./stated.ts";

const backgroundMemory = gibibytes(BACKGROUND_MIB_MAX * 2 ** 20);

itStates("docs/operating/node-setup.md", [
  `default: ${hours(SETUP_TIMEOUT_DEFAULT * 1_000)} healthChecks:`,
  `intervalSeconds: 60 # default: ${minutes(CHECK_INTERVAL_DEFAULT * 1_000)}`,
  `timeoutSeconds: 5 # default: ${CHECK_TIMEOUT_DEFAULT} s`,
  `JOB_ID" timeoutSeconds: 600 # default: ${minutes(HOOK_TIMEOUT_DEFAULT * 1_000)}`,
  `takes jobs again after ${minutes(BACKOFF.firstMs)}`,
]);

itStates("docs/reference/node-setup.md", [
  `retried after ${seconds(SETUP_RETRY_MS.min)}`,
  `the delay doubles up to ${minutes(SETUP_RETRY_MS.max)}`,
  `takes jobs again after ${minutes(BACKOFF.firstMs)}`,
  `this delay doubles, up to ${hours(BACKOFF.maxMs)}`,
]);

itStates("docs/reference/gpus.md", [
  `every ${seconds(TIMING.retryMs)}, and after its pool's setup task`,
  `change of mode within ${minutes(TIMING.readIntervalMs)}`,
  `each uses at most ${backgroundMemory}`,
  `over ${80 * RESERVED_SHARE_MAX} GiB of 80 GiB`,
  `never lower than ${backgroundMemory}`,
]);

itStates("docs/operating/workstations.md", [`each use at most ${backgroundMemory}`]);

itStates("docs/operating/nodes.md", [
  `valid for at most ${days(VALID_MAX_MS)}`,
  `Every ${seconds(HEALTH_INTERVAL_MS)}, each daemon checks`,
  `If ${SUSPICIONS_MAX} jobs in a row fail`,
]);

itStates("docs/reference/nodes.md", [
  `last ${SUSPICIONS_MAX} jobs failed`,
  `excludes at most ${percent(SUSPECT_SHARE_MAX)}`,
]);

itStates("docs/operating/networks.md", [`round-trip time under ${SITE_ROUND_TRIP_MS_MAX} ms`]);
