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
  /** The indexes of the GPUs in `xml` that have fallen off the bus. */
  readonly lost?: readonly number[] | undefined;
  /** Exit code after each answer; 0 by default. */
  readonly exitCode?: number | undefined;
}

/**
 * Writes an executable POSIX shell script `nvidia-smi` into `dir`, which is created if necessary. The script reads
 * its answers from the given files at each call. Put `dir` first on PATH. test/nvidia/fakes.test.ts compares it with
 * the real program.
 *
 * A second call replaces the script in one step, so that a running daemon sees a GPU fail. Throws if a file is
 * missing.
 */
export async function writeFakeNvidiaSmi(dir: string, fake: FakeNvidiaSmi): Promise<void> {
  await mkdir(dir, { recursive: true });
  const answers = [
    (fake.exitCode ?? 0) === 0 ? await samples(fake) : "",
    ...(await answersAfterLoss(dir, fake)),
    await answer('"-q -x"', fake.xml),
    fake.list === undefined ? "" : await answer('"-L"', fake.list),
    fake.topo === undefined ? "" : await answer('"topo -m"', fake.topo),
    await answer("--query-compute-apps=*", fake.apps ?? "/dev/null"),
  ];
  const script = [
    "#!/bin/sh",
    'case "$*" in',
    ...answers.filter((line) => line !== ""),
    `*) echo "this fake nvidia-smi has no answer to: $*" >&2; exit 2 ;;`,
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
    ...document.matchAll(/\t*<gpu id="(.*?)">.*?<product_name>(.*?)<.*?<uuid>(.*?)<.*?<\/gpu>\n*/gs),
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
  return [
    `-L) echo ${quoted(list.join("\n"))}; exit 15 ;;`,
    await answer(`"-q -x -i ${indexes}"`, rest),
    await answer(`--query-compute-apps=*" -i ${indexes}"`, apps ?? "/dev/null"),
    '"topo -m") echo "Failed to run topology matrix"; echo; exit 255 ;;',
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
async function samples({ xml, samples, lost = [] }: FakeNvidiaSmi): Promise<string> {
  const program = await readFile(join(import.meta.dirname, "query-gpu.awk"), "utf8");
  const round =
    samples === undefined
      ? `awk -v args="$*" -v lost=,${lost.join()}, -v later="$IS_LATER_ROUND" ${quoted(program)} ${quoted(resolve(xml))}`
      : `while read -r line; do echo "$line"; done <${quoted(resolve(samples))}`;
  const again = 'for interval; do :; done; sleep "$interval"; export IS_LATER_ROUND=1; exec "$0" "$@"';
  return `*--query-gpu=*) ${round} || exit; case "$*" in *" -l "*) ${again} ;; esac ;;`;
}

function quoted(text: string): string {
  return `'${text.replaceAll("'", `'\\''`)}'`;
}
