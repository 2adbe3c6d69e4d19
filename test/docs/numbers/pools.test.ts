import { ROUNDS_MAX, SLOW_SHARE } from "../../../cli/commands/pool/pool-test/pairs.ts";
import { PAUSE_SECONDS } from "../../../cli/commands/pool/pool-test/steps.ts";
import { CHANGE_MS_MAX, LIST_MS_MAX } from "../../../daemon/cloud/providers/command-provider.ts";
import { DISK_GIB } from "../../../model/pool/azure-account.ts";
import { JOIN_MS_MAX, PROBATION_MS } from "../../../model/pool/machine.ts";
import {
  BACK_OFFS_MS,
  BACKOFFS,
  backOffUntil,
  GANG_BACKOFF,
  IDLE_SECONDS_DEFAULT,
} from "../../../model/pool/pool-plan.ts";
import { vmOptions } from "../../../model/pool/vm-options.ts";
import { ENGINE_START_MS } from "../../../state/cloud/engine-outage.ts";
import { GPU_START_MS } from "../../../state/cloud/probation.ts";
import { hours, itStates, minutes, percent, seconds } from "./stated.ts";

const { passing, capacity, quota, invalid } = BACKOFFS;
const range = ({ firstMs, maxMs }: typeof GANG_BACKOFF): string => `${firstMs / 60_000} to ${minutes(maxMs)}`;
const delayMsAfter = (rounds: number): number => backOffUntil({ failures: { rounds, at: 0, cause: "" } });
const failuresMax = BACK_OFFS_MS.length + 1;
const powerOffSecondsMin = vmOptions.shape.powerOffAfterSeconds.unwrap().minValue ?? 0;

itStates("docs/operating/pools.md", [
  `no job needs (default: ${minutes(IDLE_SECONDS_DEFAULT * 1_000)})`,
  `after ${failuresMax} failures the pool stops`,
]);

itStates("docs/reference/pools.md", [
  `${range(capacity)} if the cloud lacks capacity`,
  `${range(quota)} if your quota is used up`,
  `tries that zone again in ${range(GANG_BACKOFF)}`,
  `join the mesh within ${minutes(JOIN_MS_MAX)}`,
  `do not all work ${minutes(GPU_START_MS)} after it joined`,
  `healthy ${minutes(PROBATION_MS)} after joining`,
  `waits ${seconds(delayMsAfter(1))} after the first failure`,
  `${minutes(delayMsAfter(2))} after the second`,
  `After ${failuresMax} failures in a row`,
  `refuses jobs for ${minutes(ENGINE_START_MS)}`,
]);

itStates("docs/operating/providers.md", [
  `time out after ${minutes(CHANGE_MS_MAX)}`,
  `\`list\` after ${minutes(LIST_MS_MAX)}`,
  `transient failure | ${seconds(passing.firstMs)} | ${minutes(passing.maxMs)}`,
  `is available | ${minutes(capacity.firstMs)} | ${minutes(capacity.maxMs)}`,
  `is used up | ${minutes(quota.firstMs)} | ${hours(quota.maxMs)}`,
  `is wrong | ${minutes(invalid.firstMs)} | ${hours(invalid.maxMs)}`,
]);

itStates("docs/operating/aws.md", [`deleted after ${IDLE_SECONDS_DEFAULT / 60} idle minutes`]);

itStates("docs/operating/azure.md", [`HPC images need at least ${DISK_GIB.minForHpc} GiB`]);

itStates("docs/operating/ending.md", [`must be at least ${minutes(powerOffSecondsMin * 1_000)}`]);

itStates("docs/operating/pool-test.md", [
  `paused for ${PAUSE_SECONDS} s`,
  `at least ${percent(SLOW_SHARE)} of the median`,
  `with up to ${ROUNDS_MAX} other nodes`,
  `at most ${2 * ROUNDS_MAX} rounds`,
]);
