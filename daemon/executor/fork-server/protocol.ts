/** A fork server reads requests from stdin and writes replies to stdout, each as one line of JSON. */

export interface Program {
  readonly argv: readonly string[];
  /** Its whole environment. It starts in `/`. */
  readonly env: Readonly<Record<string, string>>;
  /** Its stdin; empty by default. */
  readonly input?: string | undefined;
  /** Gives it its own session, no output, and this text as file 3. `folder` is as in `withNameless`. */
  readonly detached?: { readonly folder: string; readonly text: string };
}

export interface ProgramEnd {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  /** Only its beginning. */
  readonly stderr: string;
}

export type Request = { readonly id: number } & (
  | { readonly start: Program }
  /** Asks for the next piece of stdout. The first comes unasked. */
  | { readonly more: true }
  /** No reply follows. */
  | { readonly kill: NodeJS.Signals }
);

export type Reply = { readonly id: number } &
  /** The first reply to a start. */
  (
    | { readonly pid: number }
    | { readonly base64: string }
    | { readonly end: ProgramEnd }
    /** Why the program was not started. */
    | { readonly error: string }
  );
