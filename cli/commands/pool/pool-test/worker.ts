/**
 * The steps of a pool test, as commands in its job. A command answers with lines `pool-test: JSON` on stdout. In an
 * all-reduce, each node answers with a port, reads its `Group` from stdin, and then the first one answers with the time.
 */
import { addAbortListener } from "node:events";
import { readFileSync } from "node:fs";
import { errorMessage } from "../../../../runtime/errors.ts";
import { quote } from "../../../../model/text/shell-word.ts";
import type { AttemptPart, Mesh } from "../../../client/client.ts";
import type { Backend, GpuCheck, Measurement, Software } from "./report.ts";
import { causeIn, ncclTransport } from "./worker-output.ts";

export interface Group {
  readonly members: readonly { readonly host: string; readonly port: number; readonly ranks: number }[];
  /** The reader's place among the members. */
  readonly index: number;
  /** The buffer grows until one all-reduce takes `enoughSeconds`, so a slow link does not make the test long. */
  readonly firstBytes: number;
  readonly bytesMax: number;
  readonly enoughSeconds: number;
  readonly repeats: number;
  /** The first rank of PyTorch stands still for this time. */
  readonly pauseSeconds: number;
}

export interface Session {
  readonly mesh: Pick<Mesh, "exec">;
  readonly jobId: number;
  readonly stepMsMax: number;
  /** Fails the steps that run, and all later ones. */
  readonly signal: AbortSignal;
  readonly onOutput: (node: string, step: string, text: string) => void;
}

/** A node of the test's job. */
export interface Worker extends Pick<AttemptPart, "node" | "gpus" | "interface"> {
  readonly software: Software;
}

type Answers = Software & {
  readonly port?: number;
  readonly bytes?: number;
  readonly seconds?: number;
  readonly visible?: readonly string[];
};

const ANSWER_PREFIX = "pool-test: ";
const FOLDER = '"$GPUMESH_JOB_TEMP"';
const OUTPUT_LENGTH_MAX = 32_768;
const SIZING = { firstBytes: 2 ** 18, enoughSeconds: 0.1, repeats: 5 };
const BYTES_MAX = { nccl: 2 ** 30, gloo: 2 ** 26, tcp: 2 ** 24 };

/** Copies the test's programs to the node, and finds out which of them it can run. */
export async function findSoftware(session: Session, node: string): Promise<Software> {
  const files = Object.entries({
    "worker.py": new URL("./worker.py", import.meta.url),
    "tcp-worker.mts": new URL("./tcp-worker.ts", import.meta.url),
    "software.sh": new URL("./software.sh", import.meta.url),
  }).map(([name, url]) => `printf %s ${quote(readFileSync(url, "utf8"))} >${FOLDER}/${name}\n`);
  const command = start(session, node, "software", `sh -e && exec sh ${FOLDER}/software.sh`);
  command.send(files.join(""));
  return command.result;
}

/** Checks a GPU in a process of its own, so that a broken one does not hide the others. */
export async function checkGpu(
  session: Session,
  { node, software }: Worker,
  uuid: string,
): Promise<GpuCheck> {
  const method = software.nccl === true ? "pytorch" : software.python === undefined ? "nvidia-smi" : "driver";
  const line =
    method === "nvidia-smi"
      ? `nvidia-smi -q -i ${quote(uuid)} >&2`
      : `CUDA_VISIBLE_DEVICES=${quote(uuid)} ${pythonWorker(software)} ${method}`;
  const error = await start(session, node, uuid, line).result.then(() => null, errorMessage);
  return { node, uuid, method, error };
}

/** The UUIDs of the GPUs that CUDA shows to a process of the job. @param prefix shell words in front of that process */
export async function listVisibleGpus(
  session: Session,
  { node, software }: Worker,
  prefix = "",
): Promise<readonly string[]> {
  return (
    (await start(session, node, "visible GPUs", `${prefix} ${pythonWorker(software)} visible`).result)
      .visible ?? []
  );
}

export async function allReduce(
  session: Session,
  backend: Backend,
  workers: readonly Worker[],
  { variables = "", pauseSeconds = 0 } = {},
): Promise<Measurement> {
  const nodes = workers.map(({ node }) => node);
  const step = `all-reduce of ${nodes.length > 2 ? "all nodes" : nodes.join(" and ")}`;
  const over = new AbortController();
  const own = { ...session, signal: AbortSignal.any([session.signal, over.signal]) };
  const commands = workers.map(({ node, gpus, software }) => {
    const { host = "", nodeJs = "" } = software;
    const line =
      backend === "tcp"
        ? `${quote(nodeJs)} --no-warnings ${FOLDER}/tcp-worker.mts ${quote(host)}`
        : `${variables} ${pythonWorker(software)} all-reduce ${backend}`;
    return { ...start(own, node, step, line), node, host, ranks: backend === "nccl" ? gpus.length : 1 };
  });
  const introduce = async (): Promise<void> => {
    const members = await Promise.all(
      commands.map(async ({ host, port, ranks }) => ({ host, port: await port, ranks })),
    );
    for (const [index, { send }] of commands.entries())
      send(
        `${JSON.stringify({ members, index, pauseSeconds, ...SIZING, bytesMax: BYTES_MAX[backend] } satisfies Group)}\n`,
      );
  };
  void introduce();
  try {
    const [{ bytes, seconds } = {}] = await Promise.all(
      commands.map(({ node, result }) =>
        result.catch((error: unknown) => {
          throw error instanceof StepTimeout
            ? error
            : new Error(`${errorMessage(error)} (reported by ${node})`);
        }),
      ),
    );
    if (bytes === undefined || seconds === undefined) throw new Error(`${nodes[0]} gave no result`);
    const ranks = commands.reduce((sum, command) => sum + command.ranks, 0);
    // As `busbw` of nccl-tests (doc/PERFORMANCE.md): comparable to a link's speed, for any number of ranks.
    const busBytesPerSecond = Math.round(((bytes / seconds) * 2 * (ranks - 1)) / ranks);
    const transports =
      backend === "nccl"
        ? commands.flatMap((command) => [...command.transports])
        : workers.map((worker) => (worker.interface === "" ? "TCP" : `TCP/${worker.interface}`));
    return {
      kind: "measured",
      nodes,
      ranks,
      bytes,
      busBytesPerSecond,
      transports: [...new Set(transports)].toSorted(),
    };
  } catch (error) {
    return { kind: "failed", nodes, error: errorMessage(error) };
  } finally {
    over.abort();
    await Promise.allSettled(commands.map(({ result }) => result));
  }
}

/** `-u` also turns off C's buffer of stdout, in which NCCL's log would stay when a rank exits. */
function pythonWorker({ python = "" }: Software): string {
  return `${quote(python)} -u ${FOLDER}/worker.py`;
}

class StepTimeout extends Error {}

interface StepCommand {
  /** Sends all of its input. */
  readonly send: (text: string) => void;
  readonly port: Promise<number>;
  /** Rejects with the cause in one line. It does not wait for a process that hangs in the driver. */
  readonly result: Promise<Answers>;
  readonly transports: ReadonlySet<string>;
}

function start(session: Session, node: string, step: string, commandLine: string): StepCommand {
  const { mesh, jobId, stepMsMax } = session;
  const port = Promise.withResolvers<number>();
  const transports = new Set<string>();
  const output = { stdout: "", stderr: "" };
  const decoders = { stdout: new TextDecoder(), stderr: new TextDecoder() };
  const answers: Answers = {};
  let partial = "";
  const parse = (text: string): void => {
    const lines = (partial + text).split("\n");
    partial = (lines.pop() ?? "").slice(-OUTPUT_LENGTH_MAX);
    for (const line of lines) {
      if (line.startsWith(ANSWER_PREFIX))
        Object.assign(answers, JSON.parse(line.slice(ANSWER_PREFIX.length)));
      const transport = ncclTransport(line);
      if (transport !== null) transports.add(transport);
    }
    if (answers.port !== undefined) port.resolve(answers.port);
  };
  const command = mesh.exec(jobId, {
    node,
    commandLine,
    onOutput(stream, data) {
      const text = decoders[stream].decode(data, { stream: true });
      output[stream] = shortened(output[stream] + text);
      if (stream === "stdout") parse(text);
      return Promise.resolve();
    },
  });
  const finish = async (): Promise<Answers> => {
    const { promise: abandoned, reject } = Promise.withResolvers<never>();
    const timer = setTimeout(
      () => reject(new StepTimeout(`no result within ${stepMsMax / 1_000} s`)),
      stepMsMax,
    );
    // A signal warns about more than ten listeners, so each command has its own.
    const signal = AbortSignal.any([session.signal]);
    const listener = addAbortListener(signal, () => reject(signal.reason));
    try {
      const { code } = await Promise.race([command.exit, abandoned]);
      if (code !== 0) throw new Error(causeIn(output) ?? `exit code ${code}`);
      return answers;
    } finally {
      clearTimeout(timer);
      listener[Symbol.dispose]();
      command.stop();
      session.onOutput(node, step, output.stdout + output.stderr);
    }
  };
  const send = (text: string): void => {
    void command.write(Buffer.from(text));
    command.end();
  };
  return { send, port: port.promise, result: finish(), transports };
}

/** Keeps the beginning, where NCCL chooses its network, and the end, where errors are. */
function shortened(text: string): string {
  const half = OUTPUT_LENGTH_MAX / 2;
  return text.length > OUTPUT_LENGTH_MAX ? `${text.slice(0, half)}\n[...]\n${text.slice(-half)}` : text;
}
