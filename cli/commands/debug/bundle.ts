import { writeFile } from "node:fs/promises";
import { buffer } from "node:stream/consumers";
import { errorMessage } from "../../../runtime/errors.ts";
import type { Job, Mesh } from "../../client/client.ts";
import { note, present, withMesh, type Cli, type GlobalOptions } from "../../cli.ts";
import { EXIT } from "../../exit-code.ts";
import { formatBytes } from "../../../runtime/byte-size.ts";
import { table } from "../../output/table.ts";
import { visible } from "../../output/visible.ts";
import { writeToStdout } from "../../output/write-result.ts";
import { askMachine } from "../doctor/ask-machine.ts";
import { examineMesh } from "../../../scheduler/explain/examine-mesh.ts";
import { withoutSecrets } from "./without-secrets.ts";

/** One file of the bundle. */
interface Page {
  readonly name: string;
  readonly about: string;
  readonly text: string;
}

const JOBS_MAX = 200;
const TIMEOUTS = { answered: 10, unanswered: 3 };

/** @param given the new file; undefined for one named after the time */
export async function writeBundle(
  cli: Cli,
  options: GlobalOptions & { readonly data?: string },
  given: string | undefined,
): Promise<number> {
  const time = new Date().toISOString().slice(0, 19).replaceAll(":", "");
  const file = given ?? `gpumesh-debug-${time}.tar.gz`;
  const found = [...(await pagesOfMesh(cli, options)), ...(await pagesOfMachine(options.data))];
  const pages = found.map((page) => ({ ...page, text: withoutSecrets(page.text) }));
  if (file === "-") return writeToStdout(cli, await packed(pages));
  await writeFile(file, await packed(pages), { mode: 0o600, flag: "wx" });
  const rows = pages.map((page) => [page.name, formatBytes(Buffer.byteLength(page.text)), page.about]);
  const remark =
    `${visible(file)} has no job files, logs of jobs, variables, keys or tokens.\n` +
    "It names users, jobs, machines and addresses. A failed job's reason may quote that job's output.\n";
  const files = pages.map(({ name, about }) => ({ name, about }));
  await present(
    cli,
    options,
    { file, files },
    (width) => `${table(["IN IT", "SIZE", "WHAT"], rows, width)}\n${remark}`,
  );
  return EXIT.ok;
}

async function pagesOfMesh(cli: Cli, options: GlobalOptions): Promise<readonly Page[]> {
  try {
    return await withMesh(cli, options, askMesh, TIMEOUTS);
  } catch (error) {
    const why = errorMessage(error);
    note(cli, `The bundle does not include the mesh's state: ${why}`);
    return [{ name: "mesh-error.txt", about: "why the query to the mesh failed", text: `${why}\n` }];
  }
}

async function askMesh(mesh: Mesh): Promise<readonly Page[]> {
  const [status, nodes, voters, events, { jobs }] = await Promise.all([
    mesh.status(),
    mesh.nodes(),
    mesh.voters(),
    mesh.events(),
    mesh.jobs({ limit: JOBS_MAX }),
  ]);
  const findings = examineMesh({ status, nodes, voters });
  return [
    page("findings.json", "what gpumesh doctor says of the mesh", findings),
    page("mesh.json", "leader, voters, versions, numbers of nodes and jobs", { status, voters }),
    page("nodes.json", "the machines: states, GPUs, networks, what runs there", nodes),
    page("jobs.json", `the newest ${JOBS_MAX} jobs: states, reasons, attempts`, jobs.map(outlineOf)),
    page("events.json", "what has happened lately", events),
  ];
}

async function pagesOfMachine(data: string | undefined): Promise<readonly Page[]> {
  const { findings, log = "", ...machine } = await askMachine(data, true);
  return [
    page("machine-findings.json", "what gpumesh doctor says of this machine", findings),
    page("machine.json", "versions, and the settings of this machine's node", machine),
    { name: "daemon.log", about: "the end of the log of this machine's daemon", text: log },
  ];
}

/** Nothing that users have written into the job file, except names. */
function outlineOf(job: Job): object {
  const {
    specJson: _spec,
    trial: _trial,
    secrets: _secrets,
    invocation: _invocation,
    checkpoint,
    ...outline
  } = job;
  const { savedAtMs, bytes, nodes } = checkpoint ?? {};
  return { ...outline, checkpoint: { savedAtMs, bytes, nodes } };
}

function page(name: string, about: string, value: unknown): Page {
  return { name, about, text: `${JSON.stringify(value, null, 2)}\n` };
}

async function packed(pages: readonly Page[]): Promise<Uint8Array> {
  const { pack } = await import("tar-stream");
  const { createGzip } = await import("node:zlib");
  const archive = pack();
  for (const { name, text: content } of pages) archive.entry({ name: `gpumesh-debug/${name}` }, content);
  archive.finalize();
  return buffer(archive.pipe(createGzip()));
}
