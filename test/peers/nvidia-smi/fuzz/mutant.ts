import { Random } from "../../../sim/random.ts";
import { readSample, samplesIn } from "../samples.ts";

/** The parser that reads the mutant. */
export type Reader = "query" | "list" | "topology" | "samples" | "processes";

export interface Mutant {
  /** The sample from which the mutant was made. */
  readonly file: string;
  readonly reader: Reader;
  readonly text: string;
}

interface Sample {
  readonly file: string;
  readonly reader: Reader;
  readonly text: string;
}

const READERS: readonly Reader[] = ["query", "list", "topology", "samples", "processes"];
const READER_OF_FOLDER: readonly (readonly [folder: string, reader: Reader])[] = [
  ["xml", "query"],
  ["text", "query"],
  ["topo", "topology"],
  ["csv", "samples"],
  ["errors", "samples"],
];

/** All samples. For commands without samples of their own, the corpus has their answers from the captures. */
export function readCorpus(): readonly Sample[] {
  const whole = READER_OF_FOLDER.flatMap(([folder, reader]) =>
    samplesIn(folder).map(({ file }) => ({ file, reader, text: readSample(file) })),
  );
  const sections = samplesIn("captures").flatMap(({ file }) => {
    const capture = readSample(file);
    return SECTION_READERS.flatMap(([command, reader]) =>
      capture
        .split(`# $ nvidia-smi ${command}`)
        .slice(1)
        .map((after) => ({
          file,
          reader,
          text: after.slice(after.indexOf("\n#") + 1).split(/^#{20}/m)[1] ?? "",
        })),
    );
  });
  return [...whole, ...sections];
}

const SECTION_READERS: readonly (readonly [command: string, reader: Reader])[] = [
  ["-L\n", "list"],
  ["-q\n", "query"],
  ["--query-compute-apps", "processes"],
];

/** Most samples are cut down to this length, so that a run is short. One in a hundred keeps its length. */
const LENGTH_MAX = 4_096;
const MUTATIONS_MAX = 8;

/** The mutant with this number. The same number always gives the same mutant. */
export function mutantOf(corpus: readonly Sample[], number: number): Mutant {
  const random = new Random(`nvidia-smi ${number}`);
  const sample = random.pick(corpus);
  let { text } = sample;
  if (!random.chance(0.01)) text = cutDown(text, random);
  for (let left = 1 + random.below(MUTATIONS_MAX); left > 0; left--) {
    text = random.pick(mutations)(text, random, corpus);
  }
  return { file: sample.file, reader: random.chance(0.9) ? sample.reader : random.pick(READERS), text };
}

/** Removes lines from the middle, and keeps both ends. */
function cutDown(text: string, random: Random): string {
  const excess = text.length - LENGTH_MAX;
  if (excess <= 0) return text;
  const start = text.indexOf("\n", random.below(LENGTH_MAX)) + 1;
  return text.slice(0, start) + text.slice(start + excess);
}

type Mutation = (text: string, random: Random, corpus: readonly Sample[]) => string;

const mutations: readonly Mutation[] = [
  (text, random) => text.slice(0, random.below(text.length + 1)),
  (text, random) => text.slice(random.below(text.length + 1)),
  (text, random) => spliced(text, random, ""),
  (text, random) => spliced(text, random, random.pick(TOKENS)),
  (text, random) => spliced(text, random, random.pick(TOKENS).repeat(1 + random.below(100))),
  (text, random) => spliced(text, random, String.fromCodePoint(random.below(0x2_ff))),
  // Replaces a value, an element or a cell by another one.
  (text, random) => {
    const parts = text.split(random.pick(SEPARATORS));
    const at = random.below(parts.length);
    return parts
      .with(at, random.chance(0.5) ? random.pick(TOKENS) : random.pick(parts))
      .join(random.pick(SEPARATORS));
  },
  (text, random) => {
    const lines = text.split("\n");
    const [from, to] = [random.below(lines.length), random.below(lines.length)];
    return lines.toSpliced(to, 0, lines[from] ?? "").join("\n");
  },
  (text) => text.replaceAll("\n", "\r\n"),
  (text, random) => text.replaceAll(/\s+/g, random.pick([" ", "\t", "\n", ""])),
  // Gives the text that results from reading bytes that are not UTF-8.
  (text, random) => Buffer.from(text, random.chance(0.5) ? "utf16le" : "latin1").toString("utf8"),
  (text, random, corpus) => {
    const other = random.pick(corpus).text;
    const at = random.below(other.length + 1);
    return spliced(text, random, other.slice(at, at + random.below(LENGTH_MAX)));
  },
];

const SEPARATORS = ["\n", "\t", ", ", "<", ">", ": "];

const TOKENS = [
  "GPU is lost",
  "[GPU requires reset]",
  "[N/A]",
  "ERR!",
  "",
  " ",
  "\t",
  "\n",
  "\u0000",
  "\ufeff",
  "\u001b[4m",
  "<gpu>",
  '<gpu id="0000:01:00.0">',
  "</gpu>",
  "</nvidia_smi_log>",
  "<nvidia_smi_log>",
  "<!--",
  "<![CDATA[",
  "<?xml ?>",
  "&#x0;",
  "&amp;",
  "<__proto__>",
  "__proto__",
  "constructor",
  "GPU0",
  "NIC0",
  "GPU 0: ",
  "(UUID: GPU-",
  "MIG-GPU-0123abcd/1/0",
  "99999999999999999999999",
  "-1",
  "NV",
  " : ",
  ",",
  "==============NVSMI LOG==============",
];

/** Replaces a short random piece of the text by `piece`. */
function spliced(text: string, random: Random, piece: string): string {
  const at = random.below(text.length + 1);
  return text.slice(0, at) + piece + text.slice(at + random.below(64));
}
