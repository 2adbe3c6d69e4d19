import { access, chmod, mkdir, readFile, rename, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";

export interface FakeNvidiaSmi {
  /**
   * File with the answer to `-q -x`. With an `exitCode`, it may hold any text that the real command printed instead.
   */
  readonly xml: string;
  /** File with the answer to `-L`. Without it the fake refuses the option. */
  readonly list?: string | undefined;
  /** File with the answer to `topo -m`. Without it the fake refuses the option. */
  readonly topo?: string | undefined;
  /**
   * File with the compute processes, one line `<gpu uuid>, <pid>, <name>, <MiB>` for each. Without it there are none.
   */
  readonly apps?: string | undefined;
  /**
   * File with the lines that loop mode prints in each round. By default they are made from the XML, which takes
   * longer.
   */
  readonly samples?: string | undefined;
  /** File with the answer to queries of single GPUs (`-i`). Without it the fake refuses them. */
  readonly single?: string | undefined;
  /** The indexes of the GPUs in `xml` that have fallen off the bus. */
  readonly lost?: readonly number[] | undefined;
  /** Exit code after each answer; 0 by default. */
  readonly exitCode?: number | undefined;
}

/**
 * Writes an executable POSIX shell script `nvidia-smi` into `dir`, which is created if necessary. The script reads
 * its answers from the given files at each call. Put `dir` first on PATH.
 *
 * A second call replaces the script in one step, so that a running daemon sees a GPU fail. Throws if a file is
 * missing.
 */
export async function writeFakeNvidiaSmi(dir: string, fake: FakeNvidiaSmi): Promise<void> {
  await mkdir(dir, { recursive: true });
  const answers = [
    ...(await answersAfterLoss(dir, fake)),
    await answer('"-q -x"', fake.xml),
    fake.list === undefined ? "" : await answer('"-L"', fake.list),
    fake.topo === undefined ? "" : await answer('"topo -m"', fake.topo),
    await answer("--query-compute-apps=*", fake.apps ?? "/dev/null"),
    fake.single === undefined ? "" : await answer('"-i "*', fake.single),
    (fake.exitCode ?? 0) === 0 ? samples(fake) : "",
  ];
  const script = [
    "#!/bin/sh",
    'case "$*" in',
    ...answers.filter((line) => line !== ""),
    `*) echo "Invalid combination of input arguments. Please run 'nvidia-smi -h' for help." >&2; exit 2 ;;`,
    "esac",
    `exit ${fake.exitCode ?? 0}`,
    "",
  ].join("\n");
  const draft = join(dir, ".nvidia-smi.new");
  await writeFile(draft, script);
  await chmod(draft, 0o755);
  await rename(draft, join(dir, "nvidia-smi"));
}

/** As nvidia-smi 550.163.01: it lists the other GPUs, and refuses each query that does not select them. */
async function answersAfterLoss(
  dir: string,
  { xml, apps, lost = [] }: FakeNvidiaSmi,
): Promise<readonly string[]> {
  if (lost.length === 0) return [];
  const document = await readFile(xml, "utf8");
  const gpus = [
    ...document.matchAll(/<gpu id="(.*?)">.*?<product_name>(.*?)<.*?<uuid>(.*?)<.*?<\/gpu>/gs),
  ].map(([element, busId = "", name, uuid], index) => ({ element, busId, name, uuid, index }));
  const gone = gpus.filter(({ index }) => lost.includes(index));
  const others = gpus.filter((gpu) => !gone.includes(gpu));
  const rest = join(dir, `without-${lost.join("-")}.xml`);
  await writeFile(
    rest,
    gone.reduce((text, { element }) => text.replace(element, ""), document),
  );
  const list = gpus.map(({ index, busId, name, uuid }) =>
    lost.includes(index) ? lostLine("gpu ", busId) : `GPU ${index}: ${name} (UUID: ${uuid})`,
  );
  const indexes = others.map(({ index }) => index).join(",");
  const busIds = others.map(({ busId }) => busId).join(",");
  return [
    `-L) echo ${quoted(list.join("\n"))}; exit 15 ;;`,
    await answer(`"-q -x -i ${indexes}"`, rest),
    await answer(`--query-compute-apps=*" -i ${indexes}"`, apps ?? "/dev/null"),
    samples({ xml: rest }, ` -i ${busIds}`),
    '"topo -m") echo "Failed to run topology matrix"; exit 255 ;;',
    `-q* | --query-*) echo ${quoted(lostLine("GPU", gone[0]?.busId))}; exit 15 ;;`,
  ];
}

function lostLine(word: string, busId = ""): string {
  const device = `${word}${busId.replace(/^0000(?=\w)/, "")}`;
  return `Unable to determine the device handle for ${device}: GPU is lost.  Reboot the system to recover this GPU\n\n`;
}

async function answer(pattern: string, file: string): Promise<string> {
  const path = resolve(file);
  await access(path);
  return `${pattern}) cat ${quoted(path)} || exit 255 ;;`;
}

/**
 * Each round runs the script again, because it may have been replaced. The loop ends when nothing reads its output
 * any more.
 */
function samples({ xml, samples }: FakeNvidiaSmi, selection = ""): string {
  const round =
    samples === undefined
      ? samplesOf(xml)
      : `while read -r line; do echo "$line"; done <${quoted(resolve(samples))}`;
  return `"--query-gpu="*"${selection} -l "*) ${round}; for interval; do :; done; sleep "$interval"; exec "$0" "$@" ;;`;
}

function samplesOf(xml: string): string {
  const titles =
    "uuid, utilization.gpu [%], memory.used [MiB], temperature.gpu, power.draw [W], power.limit [W], gpu_recovery_action";
  const program = [
    `BEGIN { print "${titles}" }`,
    '/<gpu id=/ { uuid = use = memory = heat = power = limit = action = "" }',
    "/<uuid>/ { uuid = $3 }",
    "/<gpu_util>/ { use = $3 }",
    '/<used>/ && memory == "" { memory = $3 }',
    "/<gpu_temp>/ { heat = $3 + 0 }",
    '/power_draw>/ && power == "" { power = $3 }',
    '/power_limit>/ && limit == "" { limit = $3 }',
    "/<gpu_recovery_action>/ { action = $3 }",
    '/<\\/gpu>/ { print uuid ", " use ", " memory ", " heat ", " power ", " limit ", " action }',
  ].join("\n");
  return `awk -F '[<>]' '${program}' ${quoted(resolve(xml))} || exit 1`;
}

function quoted(text: string): string {
  return `'${text.replaceAll("'", `'\\''`)}'`;
}
