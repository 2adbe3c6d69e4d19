import { Option, type Command } from "commander";
import type { JobSpec } from "../../../model/job/job.ts";
import { describeWrongNode } from "../../../model/job/wrong-node.ts";
import { collect } from "../../../runtime/repeated-options.ts";
import type { Forward, ForwardOptions, Job, Mesh } from "../../client/client.ts";
import { note, print, withMesh, type Bind, type Cli } from "../../cli.ts";
import { checkOneJob, jobOrComponentNamed } from "./choice/job-words.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import { describeEnd } from "./describe-job.ts";
import { wholeNumber } from "../whole-number.ts";
import { parseJobWord } from "../../../model/job/selection/job-word.ts";

/** `gpumesh job forward` */
export function addForwardCommand(group: Command, bind: Bind): void {
  const command = group
    .command("forward")
    .description(
      "open ports of a job on this machine, e.g. for a notebook or TensorBoard, until the job ends or Ctrl-C",
    )
    .argument("<id>", "the job's number or name; 12+gen for a component")
    .argument(
      "[ports...]",
      "ports of the job, with the same numbers here: 8888; JOB:LOCAL is the reverse of -L (default: a server's $PORT)",
    )
    .option(
      "-L, --listen <local:job>",
      "a port here that leads to another port of the job, as with ssh: 9000:8888; may be repeated",
      collect,
    )
    .option("--rank <number>", "on the node of this rank (default: 0)")
    .addOption(
      new Option("--node <name>", "on this node of the job, even if it has no rank").conflicts("rank"),
    );
  bind<{ readonly rank?: string; readonly node?: string; readonly listen?: readonly string[] }>(
    command,
    async (cli, options, [word, ...ports]) => {
      checkOneJob(word);
      const place = { rank: wholeNumber("--rank", options.rank) ?? 0, node: options.node ?? "" };
      const wanted = [...ports.map(portPair), ...(options.listen ?? []).map(listenPair)];
      return withMesh(cli, options, async (mesh) => {
        const id = await jobOrComponentNamed(mesh, word);
        const name = parseJobWord(word ?? "").kind === "component" ? `${word}` : `${id}`;
        if (wanted.length === 0) wanted.push(findServerPort(await mesh.job(id), name));
        if (place.node !== "") checkNode(await mesh.job(id), place.node);
        const stopped = new AbortController();
        const release = cli.onInterrupt(() => stopped.abort());
        const forwards: Forward[] = [];
        try {
          for (const pair of wanted) forwards.push(await open(cli, mesh, { id, name }, place, pair));
          note(cli, describeEnd(await mesh.wait(id, { signal: stopped.signal })));
          return EXIT.ok;
        } catch (error) {
          if (stopped.signal.aborted) return EXIT.interrupted;
          throw error;
        } finally {
          release();
          for (const forward of forwards) forward.close();
        }
      });
    },
  );
}

/** The mesh would refuse only the first connection. A job that does not run yet may still get the node. */
function checkNode({ id, component, state, attempts }: Job, node: string): void {
  const nodes = attempts.at(-1)?.parts.map((part) => part.node) ?? [];
  if (state === "running" && !nodes.includes(node))
    throw new CliError(describeWrongNode(component?.label ?? id, node, nodes), EXIT.failed);
}

/** Each attempt has another port, so the mesh looks it up for each connection. */
function findServerPort({ specJson, components }: Job, name: string): PortPair {
  if (name.includes("+") || (JSON.parse(specJson) as JobSpec).ready !== undefined)
    return { port: 0, localPort: 0 };
  const servers = components.filter(({ isServer }) => isServer).map(({ label }) => label);
  const other = servers.length === 0 ? "" : `name a server (${servers.join(", ")}), or `;
  throw new CliError(`${other}name a port of the job: ${USAGE}`, EXIT.usage);
}

interface PortPair {
  readonly port: number;
  readonly localPort: number;
}

async function open(
  cli: Cli,
  mesh: Mesh,
  { id, name }: { readonly id: number; readonly name: string },
  place: Required<Pick<ForwardOptions, "rank" | "node">>,
  { port, localPort }: PortPair,
): Promise<Forward> {
  const named = port === 0 ? "$PORT" : `port ${port}`;
  const onFailure = (error: Error): void => note(cli, `${named}: ${error.message}`);
  const forward = await mesh.forward(id, { ...place, port, localPort, onFailure }).catch((error: unknown) => {
    const code = error instanceof Error && "code" in error ? error.code : undefined;
    if (code !== "EADDRINUSE" && code !== "EACCES") throw error;
    const why = code === "EACCES" ? "requires root" : "is taken, perhaps by another forward";
    const cure = `choose another port, e.g. gpumesh job forward ${name} -L 0:${port} for any free port`;
    throw new CliError(`port ${localPort} of this machine ${why}: ${cure}`, EXIT.failed);
  });
  await print(cli, `http://localhost:${forward.localPort} is ${named} of job ${name}\n`);
  return forward;
}

function portPair(text: string): PortPair {
  const [, port, local = port] = /^(\d{1,5})(?::(\d{1,5}))?$/.exec(text) ?? [];
  return checkedPair(text, port, local);
}

/**
 * `9000:8888`. As with ssh, each port may have a host before it: this machine's before the first port, the job's own
 * before the second.
 */
function listenPair(text: string): PortPair {
  const [, local, port] =
    /^(?:(?:localhost|127\.0\.0\.1):)?(\d{1,5}):(?:(?:localhost|127\.0\.0\.1):)?(\d{1,5})$/.exec(text) ?? [];
  if (port === undefined)
    throw new CliError(`-L ${JSON.stringify(text)} is not LOCAL:JOB: ${USAGE}`, EXIT.usage);
  return checkedPair(text, port, local);
}

function checkedPair(text: string, port = "", local = ""): PortPair {
  const pair = { port: Number(port), localPort: Number(local) };
  if (pair.port >= 1 && pair.port <= PORT_MAX && pair.localPort <= PORT_MAX) return pair;
  throw new CliError(`${JSON.stringify(text)} is not a port from 1 to ${PORT_MAX}: ${USAGE}`, EXIT.usage);
}

const USAGE = "give 8888, or -L 9000:8888 to connect port 9000 here with port 8888 of the job";

const PORT_MAX = 65_535;
