import type { NoticeKind } from "../../../model/node/notice.ts";

/** What a cloud says before it does something to a machine. */
export interface Notice {
  /** The same notice keeps its id. */
  readonly id: string;
  readonly kind: NoticeKind;
  /** Unix ms; null if the cloud does not say when. */
  readonly endsAt: number | null;
  /** The cloud's own word for it. */
  readonly what: string;
  /** As `NodeNotice.machines`. */
  readonly machines?: number;
}

/** The reply of a metadata service. */
export interface Reply {
  readonly status: number;
  readonly text: string;
}

/** Asks the metadata service at the address of the daemon's settings, and nobody else. */
export type Ask = (
  path: string,
  options: {
    readonly headers: Readonly<Record<string, string>>;
    readonly method?: "GET" | "PUT" | "POST";
    readonly body?: string;
    readonly timeoutMs?: number;
  },
) => Promise<Reply>;

/** One of the questions that a cloud's service answers. Each is asked by itself, so that a broken one hides no other. */
export interface Source {
  readonly about: string;
  readonly everyMs: number;
  /**
   * The notices that hold now. Throws if the reply says nothing, which is not the same as no notices.
   *
   * @param now Unix ms
   */
  readonly read: (now: number) => Promise<readonly Notice[]>;
}

/** The facts that a deadline follows from when the notice has none. */
export interface WatchedMachine {
  readonly hasGpus: boolean;
  readonly evictionNoticeMs?: number | undefined;
}

/** How to hear of one cloud's notices. */
export interface Cloud {
  /** The cloud's documented address. A daemon uses it only if its settings name the cloud and no other address. */
  readonly url: string;
  readonly open: (ask: Ask, machine: WatchedMachine) => readonly Source[];
}

/** Throws unless the service has answered the question. */
export function answered({ status, text }: Reply): string {
  if (status !== 200) throw new Error(`status ${status}`);
  return text;
}
