import type { Command } from "commander";
import type { MeshEvent } from "../client/client.ts";
import { print, present, withMesh, type Bind } from "../cli.ts";
import { EXIT } from "../exit-code.ts";
import { table } from "../output/table.ts";
import { instant } from "../output/times.ts";
import { visible } from "../output/visible.ts";
import { checkOneJob, jobNamed } from "./job/choice/job-words.ts";
import { beginOf } from "./time-flags.ts";
import { LINE_LIMIT_OPTION, parseLineLimit } from "./line-limit.ts";

interface EventsFlags {
  readonly follow?: true;
  readonly job?: string;
  readonly node?: string;
  readonly pool?: string;
  readonly since?: string;
  readonly limit: string;
}

/** `gpumesh events` */
export function addEventsCommand(program: Command, bind: Bind): void {
  const command = program
    .command("events")
    .description("list events of jobs, nodes, pools and the leader, the newest last")
    .option("-f, --follow", "go on with what happens from now on, until Ctrl-C")
    .option("--job <job>", "only this job, by its number or name; an array with its tasks")
    .option("--node <name>", "only this node, and the jobs there")
    .option("--pool <name>", "only this pool, its nodes and jobs")
    .option("--since <time>", "only from this time on, e.g. 2h, 2026-05-01 or 2026-05-01T12:00:00Z")
    .option(...LINE_LIMIT_OPTION);
  bind<EventsFlags>(command, (cli, options) => {
    const { follow, job: word, node, pool, since } = options;
    if (word !== undefined) checkOneJob(word);
    const limit = parseLineLimit(cli, options.limit);
    const sinceMs = since === undefined ? 0 : beginOf("--since", since, Date.now());
    return withMesh(cli, options, async (mesh) => {
      const wish = {
        ...(word === undefined ? {} : { job: await jobNamed(mesh, word) }),
        ...(node === undefined ? {} : { node }),
        ...(pool === undefined ? {} : { pool }),
        sinceMs,
        limit,
      };
      if (follow !== true) {
        const events = await mesh.events(wish);
        const rows = events.map(({ atMs, text }) => [instant(atMs), text]);
        await present(cli, options, { events }, (width) => table(["TIME", "EVENT"], rows, width));
        return EXIT.ok;
      }
      const ending = new AbortController();
      const release = cli.onInterrupt(() => ending.abort());
      const line = options.output === "json" ? JSON.stringify : lineOf;
      for await (const event of mesh.followEvents({ ...wish, signal: ending.signal }))
        await print(cli, `${line(event)}\n`);
      release();
      return EXIT.ok;
    });
  });
}

const lineOf = ({ atMs, text }: MeshEvent): string => `${instant(atMs)}  ${visible(text)}`;
