import { errorMessage } from "../../runtime/errors.ts";
import type { Argument } from "./datadriven.ts";

/**
 * An error that etcd-io/raft's harness prints as output. All other errors in a script fail the whole file, there and
 * here.
 */
export class Refusal extends Error {
  override readonly name = "Refusal";
}

/** Turns an error of `read` into printed output. */
export function refusing<Result>(read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    throw new Refusal(errorMessage(error), { cause: error });
  }
}

/** All values of a key, in order. A key may be repeated. */
export function valuesOf(args: readonly Argument[], key: string): readonly string[] {
  return args.filter((arg) => arg.key === key).flatMap(({ values }) => values);
}

/** The value of a key; if the key is repeated, the last one. */
export function lastValue(args: readonly Argument[], key: string): string | undefined {
  return valuesOf(args, key).at(-1);
}

/** The value of a key that must have exactly one. */
export function soleValue(args: readonly Argument[], key: string): string {
  const [value, ...rest] = args.find((arg) => arg.key === key)?.values ?? [];
  if (value === undefined || rest.length > 0) throw new Error(`${key}= must have one value`);
  return value;
}

/** The arguments without `=`, as node numbers. */
export function nodeIds(args: readonly Argument[]): readonly number[] {
  return args.filter(({ values }) => values.length === 0).map(({ key }) => parseUnsigned(key));
}

/** The argument at this position. */
export function word(args: readonly Argument[], position: number): string {
  const arg = args[position];
  if (arg === undefined) throw new Error(`argument ${position + 1} is missing`);
  return arg.key;
}

/** A number of at least 0. The errors have the same words as Go's, because scripts may print them. */
export function parseUnsigned(text: string): number {
  const parsing = `strconv.ParseUint: parsing ${JSON.stringify(text)}`;
  if (!/^\d+$/.test(text)) throw new Error(`${parsing}: invalid syntax`);
  const value = Number(text);
  if (!Number.isSafeInteger(value)) throw new Error(`${parsing}: value out of range`);
  return value;
}

/** Accepts what Go accepts as a boolean. The error has the same words as Go's. */
export function parseFlag(text: string): boolean {
  if (["1", "t", "T", "true", "TRUE", "True"].includes(text)) return true;
  if (["0", "f", "F", "false", "FALSE", "False"].includes(text)) return false;
  throw new Error(`strconv.ParseBool: parsing ${JSON.stringify(text)}: invalid syntax`);
}
