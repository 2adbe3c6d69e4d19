import { httpRequest } from "../../../runtime/http-request.ts";
import type { Logger } from "../../../runtime/logger.ts";
import { NOTICE_FAULTS, type NoticeKind } from "../../../model/node/notice.ts";
import type { NodeFault } from "../../../model/node/node.ts";
import { formatInstant } from "../../../model/text/instant.ts";
import { aws } from "./aws.ts";
import { azure } from "./azure.ts";
import { gcp } from "./gcp.ts";
import type { Ask, Cloud, Notice, Source, WatchedMachine } from "./notice.ts";

const clouds = { azure, aws, gcp } as const satisfies Record<string, Cloud>;

const ANSWER_MS_MAX = 10_000;
/** After a failure, the service is asked again after this long. */
const RETRY_MS = 5_000;
/** The node says that it hears nothing after so many failures in a row. */
const FAILURES_MAX = 3;
/** Long before an event that was announced days ago, the machine takes jobs as usual. */
export const TAKES_NOTHING_NEW_MS = 3_600_000;
/** Of each source, so that other faults of the machine still fit. */
const NOTICES_MAX = 4;

export interface NoticeWatchOptions extends WatchedMachine {
  /** As the daemon's settings name it. */
  readonly cloud: keyof typeof clouds;
  /** The address of the metadata service, if it is not the cloud's own. */
  readonly url?: string | undefined;
  readonly onChange: () => void;
  readonly log: Logger;
}

/** Asks the metadata service of the machine's cloud what will happen to the machine. */
export class NoticeWatch {
  readonly #options: NoticeWatchOptions;
  readonly #ending = new AbortController();
  readonly #topics: readonly Topic[];

  constructor(options: NoticeWatchOptions) {
    this.#options = options;
    const cloud: Cloud = clouds[options.cloud];
    this.#topics = cloud
      .open(this.#ask(options.url ?? cloud.url), options)
      .map((source) => new Topic(source, options));
    for (const topic of this.#topics) void this.#follow(topic);
  }

  stop(): void {
    this.#ending.abort();
  }

  /** What the node tells the mesh of it. */
  faults(): readonly NodeFault[] {
    return this.#topics.flatMap((topic) => topic.faults);
  }

  async #follow(topic: Topic): Promise<void> {
    const { signal } = this.#ending;
    while (!signal.aborted) {
      const { hasChanged, pauseMs } = await topic.look(signal);
      if (hasChanged && !signal.aborted) this.#options.onChange();
      await pause(pauseMs, signal);
    }
  }

  #ask(url: string): Ask {
    const { signal } = this.#ending;
    return (path, request) =>
      httpRequest(new URL(path, url), { timeoutMs: ANSWER_MS_MAX, ...request, route: "direct", signal });
  }
}

/** What the service has said in answer to one question. */
class Topic {
  readonly #source: Source;
  readonly #options: NoticeWatchOptions;
  #notices: readonly { readonly notice: Notice; readonly since: number }[] = [];
  #failures = 0;
  #silence: NodeFault | null = null;
  faults: readonly NodeFault[] = [];

  constructor(source: Source, options: NoticeWatchOptions) {
    this.#source = source;
    this.#options = options;
  }

  /** Never rejects. */
  async look(signal: AbortSignal): Promise<{ readonly hasChanged: boolean; readonly pauseMs: number }> {
    const { about, everyMs, read } = this.#source;
    let pauseMs = everyMs;
    try {
      this.#take(await read(Date.now()));
      if (this.#silence !== null) this.#options.log(`${this.#service} answers again about ${about}`);
      this.#silence = null;
      this.#failures = 0;
    } catch (error) {
      // Notices that were there still hold: no answer is not the answer that there are none.
      pauseMs = Math.max(RETRY_MS, everyMs);
      this.#failures += 1;
      if (this.#failures === FAILURES_MAX && !signal.aborted) this.#fallSilent(error);
    }
    const before = JSON.stringify(this.faults);
    this.faults = [
      ...this.#notices.map(({ notice, since }) => this.#faultOf(notice, since)),
      ...(this.#silence === null ? [] : [this.#silence]),
    ];
    return { hasChanged: JSON.stringify(this.faults) !== before, pauseMs };
  }

  get #service(): string {
    return `the metadata service of ${this.#options.cloud}`;
  }

  #take(found: readonly Notice[]): void {
    this.#notices = found.slice(0, NOTICES_MAX).map((notice) => {
      const known = this.#notices.find((one) => one.notice.id === notice.id);
      if (known === undefined) return { notice, since: Date.now() };
      // A cloud that gives no time lets each look seem to be the first one.
      const endsAt = Math.min(known.notice.endsAt ?? Infinity, notice.endsAt ?? Infinity);
      return { notice: { ...notice, endsAt: endsAt === Infinity ? null : endsAt }, since: known.since };
    });
  }

  #fallSilent(error: unknown): void {
    const { about } = this.#source;
    const why = error instanceof Error ? error.message.split("\n", 1)[0] : String(error);
    const reason = `cannot query ${this.#service} about ${about} (${why?.slice(0, 200)}): jobs may get no warning`;
    this.#options.log(reason, "warn");
    this.#silence = { kind: `no notices: ${about}`, reason, since: Date.now(), stopsJobs: false };
  }

  #faultOf({ id, kind, endsAt, what, machines }: Notice, since: number): NodeFault {
    const when = endsAt === null ? "soon" : `at ${formatInstant(endsAt)}`;
    return {
      kind: NOTICE_FAULTS[kind],
      reason: `${this.#options.cloud} ${DEEDS[kind]} ${when} (${what})`,
      since,
      stopsJobs: endsAt === null || endsAt - Date.now() <= TAKES_NOTHING_NEW_MS,
      notice: { id: id.slice(0, 128), endsAt, ...(machines === undefined ? {} : { machines }) },
    };
  }
}

const DEEDS = {
  evict: "will reclaim the machine",
  reboot: "will restart the machine",
  freeze: "will pause the machine for a few seconds",
  risk: "may reclaim the machine",
} as const satisfies Record<NoticeKind, string>;

function pause(ms: number, signal: AbortSignal): Promise<void> {
  return new Promise((done) => {
    if (signal.aborted) return done();
    const end = (): void => {
      clearTimeout(timer);
      signal.removeEventListener("abort", end);
      done();
    };
    const timer = setTimeout(end, ms).unref();
    signal.addEventListener("abort", end);
  });
}
