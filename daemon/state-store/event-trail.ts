import type { Logger } from "../../runtime/logger.ts";
import { isLater, type MeshEvent } from "../../model/events/mesh-event.ts";
import { LineFile } from "./line-file.ts";

/** These stay in memory, and after a restart. */
export const EVENTS_MAX = 10_000;
const FILE_BYTES_MAX = 8 * 1024 * 1024;

/** What has happened in the mesh, as far as this voter was there. The newest events stay. */
export class EventTrail {
  readonly #file: LineFile<MeshEvent>;
  #events: MeshEvent[];

  private constructor(file: LineFile<MeshEvent>, events: MeshEvent[]) {
    this.#file = file;
    this.#events = events;
  }

  static async open(path: string, log: Logger): Promise<EventTrail> {
    const lost = (error: unknown): void =>
      log(`cannot use the event history file, so the history will have a gap: ${String(error)}`, "warn");
    const file = new LineFile<MeshEvent>(path, FILE_BYTES_MAX, lost);
    let events: MeshEvent[] = [];
    for await (const event of file.notes()) {
      events.push(event);
      if (events.length >= 2 * EVENTS_MAX) events = events.slice(-EVENTS_MAX);
    }
    return new EventTrail(file, events);
  }

  /** After a restart, the log gives some commands again, and their events are known. */
  readonly note = (events: readonly MeshEvent[]): void => {
    for (const event of events) {
      if (this.#isKnown(event)) continue;
      this.#events.push(event);
      this.#file.add(event);
    }
    if (this.#events.length >= 2 * EVENTS_MAX) this.#events = this.#events.slice(-EVENTS_MAX);
  };

  /** The oldest first. */
  all(): readonly MeshEvent[] {
    return this.#events;
  }

  flush(): Promise<void> {
    return this.#file.flush();
  }

  #isKnown({ id }: MeshEvent): boolean {
    const last = this.#events.at(-1);
    return last !== undefined && !isLater(id, last.id);
  }
}
