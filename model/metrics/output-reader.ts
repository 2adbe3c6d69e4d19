import { OTHER_NAMES_MAX } from "./limits.ts";
import type { Metric, MetricPoint } from "./metric.ts";

/** In characters. At least this much of the end of a line is searched. */
const LINE_LENGTH_MAX = 262_144;
const ESCAPE = "\u001B";
const ESCAPE_SEQUENCE = new RegExp(String.raw`${ESCAPE}\[[\d;?]*[A-Za-z]`, "g");
const CURSOR_UP = `${ESCAPE}[A`;

const NAME_START = String.raw`(?<![\w./-])`;
const THOUSANDS = String.raw`[1-9]\d{0,2}(?:,\d{3})+(?!\d)`;
const DIGITS = String.raw`(?:${THOUSANDS}(?:\.\d*)?|\d+(?:\.\d*|,\d+)?|\.\d+)(?:[eEdD][-+]?\d+)?`;
const NUMBER = String.raw`[-+−]?(?:${DIGITS}|(?:[nN][aA][nN]|[iI]nf(?:inity)?|INF)\b)`;
/** Also takes `'loss': '0.31'`, `loss=tensor([0.31])` and `loss: np.float32(0.31)`. */
const ASSIGNED = String.raw`["']?\s*[=:]\s*\[?["']?(?:[A-Za-z][\w.]{0,19}\()?\[*(${NUMBER})`;
/** `val loss 2.1` as nanoGPT prints it, and `| loss | 0.31 |` as in the tables of Lightning and Stable Baselines. */
const SPACED = String.raw`(?:\s*[|│]\s*|\s+)(${NUMBER})(?![\w/]|\.\d)`;
const LISTED = String.raw`["']?\s*[=:]\s*\[([^[\]]*,[^[\]]*)\]`;
const LIST_ITEM = new RegExp(String.raw`^\s*["']?(?:[A-Za-z][\w.]{0,19}\()?(${NUMBER})`);
const ANY_METRIC = new RegExp(String.raw`${NAME_START}([A-Za-z][\w./@-]{0,63})${ASSIGNED}`, "g");
const HAS_THOUSANDS = new RegExp(`^[-+]?${THOUSANDS}`);

/**
 * Finds a metric in one stream of output, however that is cut into pieces.
 *
 * A progress bar draws one line many times. Its value is `pending` until its step changes, or until the line ends if it
 * shows no step. Lightning's bar shows the previous epoch's value until the end of an epoch, so only the last one is true.
 */
export class OutputReader {
  readonly #value: RegExp;
  readonly #list: RegExp;
  /** Undefined after the first assigned value, since prose has that form too. */
  #spaced: RegExp | undefined;
  #last: number | undefined;
  readonly #heading: RegExp;
  readonly #steps: readonly RegExp[];
  readonly #onPoint: (point: MetricPoint) => void;
  readonly #otherNames = new Set<string>();
  #rest = "";
  #count = 0;
  #step: number | undefined;
  #firstHeading: number | undefined;
  #pending: MetricPoint | undefined;

  constructor({ name, step }: Pick<Metric, "name" | "step">, onPoint: (point: MetricPoint) => void) {
    this.#value = new RegExp(NAME_START + literal(name) + ASSIGNED);
    this.#list = new RegExp(NAME_START + literal(name) + LISTED);
    this.#spaced = new RegExp(`${NAME_START}(?<![bB]est )${literal(name)}${SPACED}`);
    this.#heading = stepPattern(literal(step ?? "epoch"));
    this.#steps = [
      this.#heading,
      ...(step === undefined ? [stepPattern("(?:global_)?step|iter(?:ation)?")] : []),
    ];
    this.#onPoint = onPoint;
  }

  get pending(): MetricPoint | undefined {
    return this.#pending;
  }

  /** The newest names of other numbers, as long as the metric has not appeared. */
  get otherNames(): ReadonlySet<string> {
    return this.#otherNames;
  }

  push(piece: string): void {
    const text = this.#rest + piece;
    let start = 0;
    // A carriage return at the very end may be the first half of a line break.
    for (const { 0: end, index } of text.matchAll(/\r{0,2}\n|\r(?!\r?$)/g)) {
      this.#read(text.slice(start, index), end === "\r");
      start = index + end.length;
    }
    this.#rest = text.slice(Math.max(start, text.length - LINE_LENGTH_MAX));
  }

  /** Takes the last line as it is. Not for a program that was killed, which may have written half a number. */
  end(): void {
    this.push("\n");
    this.#commit();
  }

  #read(raw: string, isOverwritten: boolean): void {
    if (raw.length < "a=1".length) return;
    const line = raw.includes(ESCAPE) ? raw.replaceAll(ESCAPE_SEQUENCE, "") : raw;
    const [, assigned] = this.#value.exec(line) ?? [];
    if (assigned !== undefined) this.#spaced = undefined;
    const value = assigned ?? this.#spaced?.exec(line)?.[1];
    if (value === undefined) return this.#readOther(line);
    const own = this.#steps.map((pattern) => pattern.exec(line)?.[2]).find((step) => step !== undefined);
    if (own !== undefined) this.#step = parseNumber(own);
    const [, list] = (line.includes("[") && this.#list.exec(line)) || [];
    if (list !== undefined) return this.#readHistory(list);
    this.#note(parseNumber(value));
    // A nested bar of tqdm writes a line break, and moves the cursor up again.
    const isRedrawn =
      isOverwritten || raw.includes(CURSOR_UP) || (own !== undefined && /%\|.*\]\s*$/.test(line.slice(-500)));
    if (!isRedrawn) this.#commit();
  }

  #note(value: number): void {
    const step = this.#step ?? this.#count + 1;
    if (this.#pending?.step !== step) this.#commit();
    this.#pending = { step, value, ...(this.#step === undefined && { isCounted: true }) };
    this.#last = value;
  }

  /** A list holds all values so far, as Keras's `history.history` does. Only those that are new count. */
  #readHistory(list: string): void {
    this.#commit();
    const values = list
      .split(",")
      .flatMap((item) => LIST_ITEM.exec(item)?.[1] ?? [])
      .map(parseNumber);
    const known = values.at(-1) === this.#last ? values.length : values.length - 1;
    for (const value of values.slice(Math.min(this.#count, known))) {
      this.#note(value);
      this.#commit();
    }
  }

  #readOther(line: string): void {
    const [, separator, heading] = this.#heading.exec(line) ?? [];
    if (heading !== undefined) {
      const step = parseNumber(heading);
      this.#firstHeading ??= step;
      // A lone `epoch: 90` is a setting.
      if (separator === undefined || step !== this.#firstHeading) this.#step = step;
    }
    if (this.#count > 0) return;
    for (const [, name = ""] of line.matchAll(ANY_METRIC)) {
      this.#otherNames.add(name);
      const [oldest = ""] = this.#otherNames;
      if (this.#otherNames.size > OTHER_NAMES_MAX) this.#otherNames.delete(oldest);
    }
  }

  #commit(): void {
    if (this.#pending === undefined) return;
    this.#count += 1;
    this.#onPoint(this.#pending);
    this.#pending = undefined;
  }
}

/** Whether a metric's name is a regular expression. `mAP50(B)` is none, because its group could match no number. */
export function isPattern(name: string): boolean {
  try {
    return /\(.*[\\[*+].*\)|\\d/.test(new RegExp(name).source.replaceAll(String.raw`\/`, "/"));
  } catch {
    return false;
  }
}

/** How often the output gives a number to each name. */
export function countMetricNames(output: string): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const [, name = ""] of output.replaceAll(ESCAPE_SEQUENCE, "").matchAll(ANY_METRIC))
    counts.set(name, (counts.get(name) ?? 0) + 1);
  return counts;
}

/** Matches `epoch=3`, `'epoch': '3'`, `Epoch 3/10` and `Epoch [3/10]`. Its groups are the separator and the number. */
function stepPattern(names: string): RegExp {
  const number = String.raw`(?:[1-9]\d{0,2}(?:,\d{3}){1,4}|\d{1,15})(?:\.\d+)?(?:e[-+]\d\d?)?`;
  return new RegExp(
    String.raw`${NAME_START}(?<!per |best )(?:${names})(?:["']?\s*([=:])|\s)[\s"'[(#]*(${number})`,
    "i",
  );
}

function literal(text: string): string {
  return text.replaceAll(/[$()*+.?[\\\]^{|}]/g, String.raw`\$&`);
}

function parseNumber(written: string): number {
  // Most numbers are plain, and a chart may read millions.
  if (!Number.isNaN(Number(written))) return Number(written);
  const text = written.replace("−", "-");
  const plain = text.replaceAll(",", HAS_THOUSANDS.test(text) ? "" : ".");
  return Number(plain.replace(/d/i, "e").replace(/inf.*/i, "Infinity"));
}
