import type { Command } from "commander";
import type { VoteWish, Voters } from "../client/client.ts";
import { note, present, withMesh, type Bind } from "../cli.ts";
import { addBackupCommands } from "./backup.ts";
import { addOfflineCommands } from "./daemon-program.ts";
import { addFindCommand } from "./find-mesh.ts";
import { addRotateCaCommand } from "./rotate-ca.ts";
import { addUpgradeCommand } from "./upgrade/upgrade-command.ts";
import { CliError, EXIT } from "../exit-code.ts";
import { table } from "../output/table.ts";
import { instant, span } from "../output/times.ts";
import { spanOf } from "./time-flags.ts";
import { durationSeconds } from "../../model/text/duration.ts";
import { describeTolerance } from "../../model/text/voter-tolerance.ts";
import { addStorageCommand } from "./storage.ts";

/** `gpumesh mesh voters|promote|demote|unpin|transfer-leader|set|storage|rotate-ca|find|upgrade|backup|backup-schedule|restore|recover|record` */
export function addMeshCommands(program: Command, bind: Bind): void {
  const group = program.command("mesh").description("the voters of the mesh, and its settings");
  addVotersCommand(group, bind);
  addWishCommand(group, bind, {
    name: "promote",
    about: "make a node a preferred voter",
    wish: "preferred",
    done: "will vote",
  });
  addWishCommand(group, bind, {
    name: "demote",
    about: "keep a node from voting, until it is promoted or unpinned",
    wish: "barred",
    done: "will not vote",
  });
  addWishCommand(group, bind, {
    name: "unpin",
    about: "let the mesh decide again whether a node votes",
    wish: "automatic",
    done: "will vote if the mesh needs it",
  });
  addTransferCommand(group, bind);
  addSetCommand(group, bind);
  addStorageCommand(group, bind);
  addRotateCaCommand(group, bind);
  addFindCommand(group, bind);
  addUpgradeCommand(group, bind);
  addBackupCommands(group, bind);
  addOfflineCommands(group);
}

const TITLES = ["NUMBER", "NAME", "ROLE", "STATE", "DOMAIN", "SPOT", "WISH", "MATCH", "BEHIND", "HEARD"];

function addVotersCommand(group: Command, bind: Bind): void {
  const command = group
    .command("voters")
    .description("the voters, how far each one's log is, and the change that is under way");
  bind(command, (cli, options) =>
    withMesh(cli, options, async (mesh) => {
      const voters = await mesh.voters();
      await present(cli, options, voters, (width) => table(TITLES, voters.members.map(row), width));
      if (options.output === "table") for (const line of remarks(voters)) note(cli, line);
      return EXIT.ok;
    }),
  );
}

function row(voter: Voters["members"][number]): readonly string[] {
  return [
    String(voter.number),
    voter.name,
    voter.leader ? "leader" : voter.role,
    voter.state,
    voter.failureDomain,
    voter.spot ? "yes" : "",
    voter.wish === "automatic" ? "" : voter.wish,
    String(voter.match),
    String(voter.behind),
    voter.leader ? "" : voter.silentMs < 0 ? "never" : `${span(voter.silentMs)} ago`,
  ];
}

function remarks(voters: Voters): readonly string[] {
  const { doing, wanted, leftBehind, recoveredAtMs } = voters;
  return [
    ...[describeTolerance(voters)].filter(Boolean),
    ...(doing === "" ? [] : [`${doing}; the voters will be ${wanted.join(", ")}`]),
    ...(leftBehind.length === 0
      ? []
      : [`The mesh was recovered at ${instant(recoveredAtMs)} without ${leftBehind.join(", ")}.`]),
  ];
}

function addWishCommand(
  group: Command,
  bind: Bind,
  what: { readonly name: string; readonly about: string; readonly wish: VoteWish; readonly done: string },
): void {
  const command = group.command(what.name).description(what.about).argument("<node>", "the node's name");
  bind(command, async (cli, options, [node = ""]) =>
    withMesh(cli, options, async (mesh) => {
      await mesh.setVote(node, what.wish);
      await present(
        cli,
        options,
        { node, wish: what.wish },
        () => `${node} ${what.done}; to see the progress: gpumesh mesh voters\n`,
      );
      return EXIT.ok;
    }),
  );
}

function addTransferCommand(group: Command, bind: Bind): void {
  const command = group
    .command("transfer-leader")
    .description("make another voter the leader")
    .argument("[node]", "the new leader's name (default: the voter with most of the log)");
  bind(command, async (cli, options, [node]) =>
    withMesh(cli, options, async (mesh) => {
      const leader = await mesh.transferLeader(node);
      await present(cli, options, { leader }, () => `${leader} leads\n`);
      return EXIT.ok;
    }),
  );
}

function addSetCommand(group: Command, bind: Bind): void {
  const command = group
    .command("set")
    .description("change the mesh's settings")
    .option(
      "--voter-replace-after <duration>",
      "replace a voter that has been lost for this time, e.g. 30s, 5m, 1h",
    )
    .option("--voters-max <number>", "the largest number of voters: 3 or 5")
    .option(
      "--user-isolation <on|off>",
      "give each user an account on the nodes, and close workspaces to each other",
    )
    .option(
      "--own-jobs-only <on|off>",
      "let contributors cancel, change and remove only their own jobs and data sets",
    )
    .option(
      "--node-timeout <duration>",
      "keep jobs paused for a lost node for at most this time; `default` is 5m, and 30s on spot nodes",
    );
  bind<{
    readonly voterReplaceAfter?: string;
    readonly votersMax?: string;
    readonly userIsolation?: string;
    readonly ownJobsOnly?: string;
    readonly nodeTimeout?: string;
  }>(command, async (cli, options) => {
    const { voterReplaceAfter, votersMax, userIsolation, ownJobsOnly, nodeTimeout } = options;
    if ((voterReplaceAfter ?? votersMax ?? userIsolation ?? ownJobsOnly ?? nodeTimeout) === undefined)
      throw new CliError(
        "name a setting: --voter-replace-after, --voters-max, --user-isolation, --own-jobs-only or --node-timeout",
        EXIT.usage,
      );
    const settings = {
      ...(voterReplaceAfter === undefined
        ? {}
        : { voterReplaceAfterMs: spanOf("--voter-replace-after", voterReplaceAfter) }),
      ...(votersMax === undefined ? {} : { votersMax: numberOfVoters(votersMax) }),
      ...(userIsolation === undefined
        ? {}
        : { userIsolation: parseSwitch("--user-isolation", userIsolation) }),
      ...(ownJobsOnly === undefined ? {} : { ownJobsOnly: parseSwitch("--own-jobs-only", ownJobsOnly) }),
      ...(nodeTimeout === undefined ? {} : { nodeTimeoutMs: parseNodeTimeout(nodeTimeout) }),
    };
    return withMesh(cli, options, async (mesh) => {
      await mesh.configure(settings);
      await present(cli, options, settings, () => "");
      return EXIT.ok;
    });
  });
}

function parseNodeTimeout(text: string): number {
  if (text === "default") return -1;
  return text === "0" || durationSeconds(text) === 0 ? 0 : spanOf("--node-timeout", text);
}

function parseSwitch(flag: string, text: string): boolean {
  const word = text.toLowerCase();
  if (word === "on" || word === "off") return word === "on";
  throw new CliError(`${flag} ${JSON.stringify(text)}: give on or off`, EXIT.usage);
}

function numberOfVoters(text: string): number {
  if (text === "3" || text === "5") return Number(text);
  throw new CliError(`--voters-max ${JSON.stringify(text)}: give 3 or 5`, EXIT.usage);
}
