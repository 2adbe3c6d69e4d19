import type { LocalFiles } from "./local-files.ts";

export type Method = "look" | "makeFolder" | "open" | "facts" | "read" | "write" | "makeHole" | "close";
export type Words<M extends Method> = Parameters<LocalFiles[M]>;
export type Value<M extends Method> = Awaited<ReturnType<LocalFiles[M]>>;

export interface Request {
  readonly id: number;
  readonly method: Method;
  readonly words: readonly unknown[];
}

/** `moved` is set if the path leads to another file system; it is the path there. */
export type Outcome = { readonly value: unknown } | { readonly moved: string };

export type Answer = { readonly id: number } & (
  | Outcome
  | { readonly error: { readonly message: string; readonly code: string | undefined } }
);

/** Carries out a request. A path in it must be on a file system that this process may use. */
export async function perform(files: LocalFiles, { method, words }: Omit<Request, "id">): Promise<unknown> {
  const run = files[method].bind(files) as (...words: readonly unknown[]) => Promise<unknown>;
  return run(...words);
}
