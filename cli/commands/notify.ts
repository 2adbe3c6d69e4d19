import type { Command } from "commander";
import { warnOfScript } from "../../jobfile/script-warning.ts";
import { FAILURE_EVENTS, OWN_JOB_EVENTS } from "../../model/events/subscription.ts";
import { personalName } from "../../model/users/user.ts";
import type { SubscriptionWish } from "../client/calls/subscription-calls.ts";
import { note, present, withMesh, type Bind } from "../cli.ts";
import type { Mesh } from "../client/client.ts";
import { CliError, EXIT } from "../exit-code.ts";
import { table } from "../output/table.ts";
import { instant } from "../output/times.ts";
import { replaceRecord } from "./replace-record.ts";
import { readText } from "./submit/read-job-file.ts";

interface AddFlags {
  readonly on: readonly string[];
  readonly user?: string;
  readonly webhook?: string;
  readonly mail?: string;
  readonly command?: string;
}

const WAYS = ["webhook", "mail", "command"] as const;

/** `gpumesh notify add|list|remove` */
export function addNotifyCommands(program: Command, bind: Bind): void {
  const group = program
    .command("notify")
    .description("send notifications of events by webhook, mail or command");
  const add = group
    .command("add")
    .description("send a message when something happens, at most every 30 s; the same name replaces it")
    .argument("<name>", "a name for it")
    .option(
      "--on <events...>",
      "such as job.succeeded node.lost, or all of a group: job, node, pool. For users who are no owners, the default is: their job ends, hangs or is idle. Both defaults also have job.exportFailed and job.warning, and for the jobs of one user their preemptions",
      FAILURE_EVENTS,
    )
    .option("--user <name>", "of jobs, only those of this user, or me")
    .option(
      "--webhook <url>",
      "post JSON there, which Slack and Mattermost also show; - reads the URL from stdin",
    )
    .option("--mail <address>", "send a mail with the leader's sendmail")
    .option("--command <line>", "run this on the leader's machine, with the JSON on stdin");
  bind<AddFlags>(add, async (cli, options, [name = ""]) => {
    const [way, ...others] = WAYS.filter((one) => options[one] !== undefined);
    if (way === undefined || others.length > 0)
      throw new CliError("give one of --webhook URL, --mail ADDRESS and --command LINE", EXIT.usage);
    const given = options[way] ?? "";
    const place = given === "-" ? (await readText(cli.stdin, "stdin")).trim() : given;
    return withMesh(cli, options, async (mesh) => {
      const user = options.user === "me" ? mesh.user : options.user;
      const isPersonal = options.on === FAILURE_EVENTS && way === "mail" && !(await isOwner(mesh));
      const on = isPersonal ? OWN_JOB_EVENTS : options.on;
      const wish: SubscriptionWish = {
        on: options.on === FAILURE_EVENTS ? [...on, "job.exportFailed"] : on,
        way,
        place,
        ...(user === undefined ? {} : { user }),
      };
      const read = (): Promise<object> => readSubscriptions(mesh, name);
      await replaceRecord(cli, "the notification of that name", read, () => mesh.subscribe(name, wish));
      if (way === "command")
        for (const warning of warnOfScript("--command", place)) note(cli, `warning: ${warning}`);
      if (user !== undefined && on.every((kind) => /^(?:node|pool)\b/.test(kind)))
        note(
          cli,
          "warning: --user has no effect on events of nodes and pools: remove it, or add job to --on",
        );
      await present(cli, options, { name }, () => "");
      return EXIT.ok;
    });
  });
  const remove = group.command("remove").description("send no more").argument("<name>", "its name");
  bind(remove, (cli, options, [name = ""]) =>
    withMesh(cli, options, async (mesh) => {
      await mesh.subscribe(name, null);
      await present(cli, options, { name }, () => "");
      return EXIT.ok;
    }),
  );
  bind(group.command("list").description("list notifications and their delivery failures"), (cli, options) =>
    withMesh(cli, options, async (mesh) => {
      const subscriptions = await mesh.subscriptions();
      const rows = subscriptions.map(({ name, on, user, way, shown, failure, failures, failedAtMs }) => [
        name,
        `${on.join(" ")}${user === "" ? "" : ` of ${user}`}`,
        `${way} ${shown}`.trim(),
        failure === ""
          ? "works"
          : `${failures === 1 ? "failed once" : `failed ${failures} times`}, last at ${instant(failedAtMs)}: ${failure}`,
      ]);
      await present(cli, options, { subscriptions }, (width) =>
        table(["NAME", "ON", "TO", "STATE"], rows, width),
      );
      return EXIT.ok;
    }),
  );
}

/** Those that the user may mean by this name, by the names under which the mesh keeps them. */
async function readSubscriptions(mesh: Mesh, name: string): Promise<object> {
  const meant = (await mesh.subscriptions()).filter((one) =>
    [name, personalName(mesh.user, name)].includes(one.name),
  );
  return Object.fromEntries(
    meant.map((one) => [
      one.name,
      { on: one.on, user: one.user || undefined, to: `${one.way} ${one.shown}`.trim() },
    ]),
  );
}

async function isOwner(mesh: Mesh): Promise<boolean> {
  const { role, workspace } = await mesh.status();
  return role === "owner" && workspace === "";
}
