import type { Command } from "../../model/command.ts";
import type { MeshEvent } from "../../model/events/mesh-event.ts";
import { apply } from "../apply.ts";
import { recordKey, recordsOf } from "../records.ts";
import type { RecordKey } from "../state-view.ts";
import { createState } from "../state.ts";
import { EventWatch } from "./event-watch.ts";

/** @param restarts the watch begins anew after each command, as after a restart of its daemon */
export function eventsOf(log: readonly Command[], restarts = false): readonly MeshEvent[] {
  const touched = new Set<RecordKey>();
  const state = createState((key) => touched.add(key));
  let watch = new EventWatch();
  return log.flatMap((command, at) => {
    touched.clear();
    apply(state, command, at + 1);
    const events = watch.eventsOf(state, touched, { index: at + 1, at: command.at });
    if (!restarts) return events;
    watch = new EventWatch();
    for (const record of recordsOf(state)) watch.restored(recordKey(record), record);
    return events;
  });
}
