import type { ApplyResult } from "../../model/command.ts";
import type { State } from "../../state/state.ts";

/** What the migration uses of that release's `State`. */
export type Format9View = Pick<State, "mesh" | "nodes" | "setMesh"> & {
  readonly files: Pick<State["files"], "audits">;
};

/** That release's `ReplicatedState`: commands go in, and records come out, each as JSON. */
export interface Format9State {
  readonly view: Format9View;
  apply(entry: { readonly data: Uint8Array; readonly index: number }): ApplyResult;
  takeChanges(): readonly { readonly key: string; readonly value: Uint8Array | null }[];
  restore(): { put(key: string, value: Uint8Array): void; finish(): void };
}

/** Runs the code of 0.8.0, which applies the commands of the formats 1 to 9. */
export function loadFormat9(): {
  readonly ReplicatedState: new () => Format9State;
  readonly recordAllHolders: (state: Format9View, at: number) => void;
};
