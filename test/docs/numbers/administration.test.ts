import { HEAD_START_MS } from "../../../cli/client/connection.ts";
import { EVERY_DEFAULT, KEEP_DEFAULT } from "../../../cli/commands/backup.ts";
import { READINGS_EVERY_MS } from "../../../daemon/agent/link/link.ts";
import { FILE_BYTES_MAX as AUDIT_FILE_BYTES_MAX } from "../../../daemon/api/audit/audit-trail.ts";
import { PERSONAL_MAX as PERSONAL_NOTIFICATIONS_MAX } from "../../../daemon/api/events/subscription-calls.ts";
import {
  VALID_DEFAULT_MS as API_TOKEN_DEFAULT_MS,
  VALID_MAX_MS as API_TOKEN_MAX_MS,
} from "../../../daemon/api/users/api-token-calls.ts";
import { VALID_MAX_MS as LOGIN_MAX_MS } from "../../../daemon/api/users/user-calls.ts";
import { RETRY_AFTER_MS } from "../../../daemon/backup/schedule.ts";
import { LIST_MS_MAX } from "../../../daemon/cloud/providers/command-provider.ts";
import { LOCK_WAIT_MS_MAX } from "../../../daemon/commands/package-manager.ts";
import { RENEW_MS } from "../../../daemon/http/http-port.ts";
import { HOSTS_MAX } from "../../../daemon/http/own-hosts.ts";
import { KILL_MS, LEASE_MS, SILENCE_MS } from "../../../daemon/leader/timing.ts";
import { LARGE_FROM_MEMBERS } from "../../../daemon/mesh/members/directory.ts";
import { BACKOFF, EVENTS_MAX as MESSAGE_EVENTS_MAX, GAP_MS } from "../../../daemon/notify/message.ts";
import { AUTHORITY_YEARS, CERTIFICATE_DAYS } from "../../../daemon/security/ca.ts";
import { TOKEN_VALID_MS as JOIN_LINE_MS } from "../../../daemon/setup/init.ts";
import { DATA_MIB_MIN, KERNEL_MIN } from "../../../daemon/setup/service/machine-check.ts";
import { EVENTS_MAX as HISTORY_EVENTS_MAX } from "../../../daemon/state-store/event-trail.ts";
import { LENGTH_MIN as PASSPHRASE_LENGTH_MIN } from "../../../runtime/read-passphrase.ts";
import { FAILURE_EVENTS, OWN_JOB_EVENTS } from "../../../model/events/subscription.ts";
import { SUMS_OF_DAY_MAX } from "../../../model/job/day-sums.ts";
import { NODE_TIMEOUT_MS_DEFAULT, SPOT_NODE_TIMEOUT_MS_DEFAULT } from "../../../model/job/pause.ts";
import { RETENTION_MS } from "../../../model/job/retention.ts";
import { OVERDUE_EXIT_CODE, STOP_GRACE_SECONDS_MAX } from "../../../model/job/time-limits.ts";
import { WITNESSES_MAX } from "../../../model/node/witnesses.ts";
import { PERSONAL_SECRETS_MAX } from "../../../state/apply/secret.ts";
import { PERSONAL_TOKENS_MAX } from "../../../model/tokens/api-token.ts";
import { VOTER_REPLACE_AFTER_MS_DEFAULT } from "../../../state/apply/voting.ts";
import { NUMBERS_LEFT_OUT } from "../../../state/numbering.ts";
import { count, days, gibibytes, hours, itStates, mebibytes, minutes, seconds } from "./stated.ts";

const nodeTimeouts = `at most ${minutes(NODE_TIMEOUT_MS_DEFAULT)}, or ${seconds(SPOT_NODE_TIMEOUT_MS_DEFAULT)}`;
const voterWait = minutes(VOTER_REPLACE_AFTER_MS_DEFAULT);
const listAsCode = (names: readonly string[]): string => names.map((name) => `\`${name}\``).join(", ");

itStates("docs/operating/install.md", [
  `join line is valid for ${hours(JOIN_LINE_MS)}`,
  `at least kernel ${KERNEL_MIN.join(".")}`,
  `${gibibytes(DATA_MIB_MIN * 2 ** 20)} for the data folder`,
]);

itStates("docs/reference/install.md", [
  `the installer waits up to ${minutes(LOCK_WAIT_MS_MAX)}`,
  `up to ${HOSTS_MAX} names and addresses`,
  `reloads the files every ${hours(RENEW_MS)}`,
]);

itStates("docs/operating/upgrade.md", [`lost for more than ${voterWait}`]);

itStates("docs/operating/backup.md", [
  `at least ${PASSPHRASE_LENGTH_MIN} characters`,
  `defaults are \`--every ${EVERY_DEFAULT}\` and \`--keep ${KEEP_DEFAULT}\``,
  `tries again every ${seconds(RETRY_AFTER_MS)}`,
]);

itStates("docs/reference/backup.md", [`for ${days(RETENTION_MS)} after the restore`]);

itStates("docs/operating/high-availability.md", [
  `after about ${Math.round((SILENCE_MS + KILL_MS) / 1_000)} s`,
  `${nodeTimeouts} for a spot node`,
]);

itStates("docs/reference/high-availability.md", [
  `a voter has been lost for ${voterWait}`,
  `a better node has been ready for ${voterWait}`,
  `their wait (up to ${minutes(NODE_TIMEOUT_MS_DEFAULT)})`,
  `up to ${WITNESSES_MAX} dedicated nodes`,
  `the jobs pause within ${seconds(LEASE_MS)}`,
  `The lease lasts ${seconds(LEASE_MS)}`,
  `a mesh of ${LARGE_FROM_MEMBERS} nodes or more`,
  `attempt numbers by ${count(NUMBERS_LEFT_OUT)}`,
]);

itStates("docs/operating/monitoring.md", [
  `GPU readings every ${seconds(READINGS_EVERY_MS)}`,
  `last ${count(HISTORY_EVENTS_MAX)} events`,
  `one message every ${seconds(GAP_MS)}`,
]);

itStates("docs/reference/monitoring.md", [
  `a day has ${SUMS_OF_DAY_MAX} such totals`,
  `added by an owner | ${listAsCode(FAILURE_EVENTS)} |`,
  `added by another user | ${listAsCode(OWN_JOB_EVENTS)} |`,
  `only the newest ${MESSAGE_EVENTS_MAX}`,
  `retried after ${seconds(BACKOFF.firstMs)}`,
  `delays of up to ${hours(BACKOFF.maxMs)}`,
]);

itStates("docs/operating/security.md", [
  `A token is valid for ${days(API_TOKEN_DEFAULT_MS)}`,
  `allows up to ${days(API_TOKEN_MAX_MS)}`,
]);

itStates("docs/reference/security.md", [
  `CA, which is valid for ${AUTHORITY_YEARS} years`,
  `nodes and users are valid for ${CERTIFICATE_DAYS} days`,
  `at most ${PERSONAL_SECRETS_MAX} personal secrets`,
]);

itStates("docs/operating/team.md", [
  `${PERSONAL_TOKENS_MAX} tokens and ${PERSONAL_NOTIFICATIONS_MAX} notifications`,
]);

itStates("docs/reference/team.md", [
  `fails with exit code ${OVERDUE_EXIT_CODE}`,
  `\`stopGrace\`, at most ${minutes(STOP_GRACE_SECONDS_MAX * 1_000)}`,
]);

itStates("docs/operating/users.md", [`allows up to ${days(LOGIN_MAX_MS)}`]);

itStates("docs/reference/users.md", [
  `does not answer within ${seconds(HEAD_START_MS)}`,
  `the newest ${AUDIT_FILE_BYTES_MAX / 2 ** 20} to ${mebibytes(2 * AUDIT_FILE_BYTES_MAX)}`,
]);

itStates("docs/guarantees.md", [`${nodeTimeouts} on spot`, `which are ${minutes(LIST_MS_MAX)} each`]);
