import type { Entries } from "../../../jobfile/merge-patch.ts";
import { literalParameter } from "../../../jobfile/sweep/literal-values.ts";
import { defined } from "../../../model/defined.ts";
import { CliError, EXIT } from "../../exit-code.ts";
import type { CommonFlags } from "../submit/common-options.ts";
import { wholeNumber } from "../whole-number.ts";
import { BRACES, nameInFile } from "../../../jobfile/sweep/parameter-names.ts";

/** The options with which `run` makes a sweep. */
export interface SweepFlags {
  readonly param?: readonly string[];
  readonly metric?: string;
  readonly minimize?: true;
  readonly maximize?: true;
  readonly earlyStopping?: string;
  readonly atOnce?: string;
  readonly maxFailures?: string;
}

/** A sweep that was typed as options. */
export interface TypedSweep {
  /** The properties of its file, except `name` and `job`. */
  readonly settings: Entries;
  /** The values of each parameter, by the name that was typed. */
  readonly parameters: ReadonlyMap<string, readonly string[]>;
}

/** The properties of a sweep file that the options give, except the parameters. Throws a usage error. */
export function sweepProperties(flags: SweepFlags): Entries {
  return defined({
    metric: parseMetric(flags),
    earlyStopping: parseEarlyStopping(flags),
    atOnce: wholeNumber("--at-once", flags.atOnce),
    maxFailures: wholeNumber("--max-failures", flags.maxFailures),
  });
}

/** Null if the options ask for a single job. Throws a usage error for options that make no sweep file. */
export function parseSweepOptions(flags: SweepFlags): TypedSweep | null {
  const settings = sweepProperties(flags);
  if (flags.earlyStopping !== undefined && flags.metric === undefined)
    throw usage("--early-stopping needs a metric, such as --metric val_loss --minimize");
  if (flags.param === undefined) {
    const [property] = Object.keys(settings).filter((name) => name !== "maxFailures");
    if (property === undefined) return null;
    throw usage(`${optionFor(property)} is for a sweep: add a parameter, such as --param lr=1e-4,1e-3`);
  }
  const typed = flags.param.map(parseParameter);
  const parameters: Record<string, Entries> = {};
  for (const [name, values] of typed) {
    if (nameInFile(name) in parameters)
      throw usage(`--param ${name} is given twice: list all its values once, with commas between them`);
    parameters[nameInFile(name)] = literalParameter(values);
  }
  return { settings: { parameters, ...settings }, parameters: new Map(typed) };
}

/** The option that makes a property of the sweep file. */
export function optionFor(property: string): string {
  return property === "parameters" ? "--param" : `--${property.replaceAll(/[A-Z]/g, "-$&").toLowerCase()}`;
}

/** The options without those variables of env files that would hide a trial's `PARAM_*`. */
export function withoutParameterVariables<
  Flags extends CommonFlags & { readonly secret?: readonly string[] },
>(flags: Flags, parameters: readonly string[]): Flags {
  const own = parameters.map((name) => `PARAM_${nameInFile(name)}__`);
  const hiding =
    flags.fromEnvFiles?.filter((name) => own.some((start) => `${name}__`.startsWith(start))) ?? [];
  const secret = flags.secret?.filter((name) => !hiding.includes(name));
  const env = flags.env?.filter((word) => !hiding.some((name) => word === `${name}=`));
  return { ...flags, ...defined({ secret, env }) };
}

/** The text as the first trial gets it. */
export function withFirstValues(text: string, { parameters }: TypedSweep): string {
  return text.replace(BRACES, (typed, name: string) => parameters.get(name)?.[0] ?? typed);
}

/** The job with the sweep file's form of each declared `{name}`. */
export function withPlaceholders(job: Entries, { parameters }: TypedSweep): Entries {
  const convert = (typed: string, name: string): string =>
    parameters.has(name) ? `parameters['${nameInFile(name)}']` : typed;
  return JSON.parse(JSON.stringify(job).replace(BRACES, convert)) as Entries;
}

function parseParameter(text: string): readonly [name: string, values: readonly string[]] {
  const [, name, list = ""] = /^([A-Za-z_][\w.-]*)=(.*)$/s.exec(text) ?? [];
  const values = splitValues(list);
  if (name !== undefined && !values.includes("")) return [name, values];
  if (name !== undefined && list !== "")
    throw usage(
      `--param ${JSON.stringify(text)} has an empty value: remove the extra comma, or list "" in a sweep file`,
    );
  throw usage(`--param ${JSON.stringify(text)}: give a name and its values, such as lr=1e-4,1e-3`);
}

/** Splits at commas, except inside brackets and after a backslash. */
function splitValues(list: string): readonly string[] {
  const values: string[] = [];
  let [value, depth] = ["", 0];
  for (const [token] of list.matchAll(/\\,|./gs)) {
    if ("([{".includes(token)) depth++;
    if (")]}".includes(token) && depth > 0) depth--;
    if (token === "," && depth === 0) {
      values.push(value);
      value = "";
    } else value += token.slice(-1);
  }
  if (depth > 0) throw usage(`--param: a bracket in ${list} is not closed; use a sweep file for such values`);
  return [...values, value].map((one) => one.trim());
}

function parseMetric({ metric: name, minimize, maximize }: SweepFlags): Entries | undefined {
  const goal = minimize ? "minimize" : maximize && "maximize";
  if (name === undefined && goal === undefined) return undefined;
  if (name === undefined) throw usage(`--${goal} needs a metric, such as --metric val_loss`);
  if (goal === undefined) throw usage(`--metric ${name} needs --minimize or --maximize`);
  return { name, goal };
}

function parseEarlyStopping({ earlyStopping: text }: SweepFlags): Entries | undefined {
  if (text === undefined) return undefined;
  const [, firstRung, divisor = "3"] = /^(\d{1,9})(?::(\d{1,9}))?$/.exec(text) ?? [];
  if (firstRung === undefined)
    throw usage(`--early-stopping ${JSON.stringify(text)}: give the step of the first comparison, such as 5`);
  return { firstRung: Number(firstRung), divisor: Number(divisor) };
}

function usage(message: string): CliError {
  return new CliError(message, EXIT.usage);
}
