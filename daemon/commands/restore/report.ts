import { countIndexes } from "../../../model/index-set.ts";
import { isTerminal } from "../../../model/job/job.ts";
import type { NodeRecord } from "../../../model/node/node.ts";
import { formatInstant } from "../../../model/text/instant.ts";
import { whyUsedUp } from "../../../model/tokens/join-token.ts";
import type { Backup } from "../../backup/backup.ts";
import { excludedNodes } from "./restore.ts";

/** Everything that an operator must review after a restore as `self`. */
export function describeRestore(backup: Backup, self: NodeRecord, now: number): string {
  const { view, mesh, takenAt } = backup;
  const withRole = ({ name, role }: { name: string; role: string }): string => `${name} (${role})`;
  const users = (mesh.people ?? []).filter(({ removed }) => removed === undefined);
  const apiTokens = (mesh.apiTokens ?? []).filter(({ expiresAt }) => expiresAt > now);
  const joinTokens = [...view.tokens.values()].filter(
    (token) => token.expiresAt > now && !token.revoked && whyUsedUp(token) === null,
  );
  const sweeps = [...view.sweeps.values()].filter(
    ({ stopped, next, trials, again }) => stopped === null && (next < trials || again.length > 0),
  );
  let unended = [...view.jobs.values()].filter(({ state }) => !isTerminal(state)).length;
  for (const { cancelled, together } of view.arrays())
    if (cancelled === null) unended += countIndexes(together);
  return [
    `Backup of mesh ${mesh.id} from ${formatInstant(takenAt)}. Later changes are lost.`,
    row("only voter", [self.id], "this machine replaces that node"),
    row(
      "excluded",
      excludedNodes(backup, self).map(({ id }) => id),
      "remove their data folders, and join them under new names",
    ),
    "",
    "These users and tokens have access again, even if it was revoked after the backup:",
    row("users", users.map(withRole), "to revoke: gpumesh user remove NAME"),
    row("API tokens", apiTokens.map(withRole), "to revoke: gpumesh api-token revoke NAME"),
    row(
      "join tokens",
      joinTokens.map(({ id }) => id),
      "to revoke: gpumesh join-token revoke ID",
    ),
    "",
    "These jobs, sweeps and pools are held until you release them, because they may have ended or changed after the backup:",
    row("held jobs", unended === 0 ? [] : [unended], "see gpumesh job list, then: gpumesh job release ID"),
    row(
      "held sweeps",
      sweeps.map(({ id }) => id),
      "to continue: gpumesh job release ID",
    ),
    row("paused pools", [...view.cloud.plans.keys()], "to continue: gpumesh pool resume POOL"),
    "",
    "A backup holds no logs, outputs, checkpoints, uploaded code, files of data sets, events or audit trail.",
    "Those remain only on the nodes that still have their disks.",
    ...(view.cloud.plans.size === 0
      ? []
      : [
          "A resumed pool deletes idle machines. First copy the files of jobs newer than the backup from them.",
        ]),
    "",
  ].join("\n");
}

function row(title: string, items: readonly (string | number)[], advice: string): string {
  return `  ${title.padEnd(14)}${items.length === 0 ? "none" : `${items.join(", ")}; ${advice}`}`;
}
