import type { CloudCommand } from "../../model/pool/cloud-command.ts";
import type { ApplyResult } from "../../model/command.ts";
import type { State } from "../state.ts";
import { askMachine, forgetMachine, giveUpMachine, noteMachine } from "./machines.ts";
import { changePool, createPool, deletePool, noteStrays, noteTrouble, setProvider } from "./plans.ts";

/** The commands about machines that the mesh makes. */
export function applyCloud(state: State, command: CloudCommand): ApplyResult {
  switch (command.kind) {
    case "createPool":
      return createPool(state, command);
    case "changePool":
      return changePool(state, command);
    case "deletePool":
      return deletePool(state, command);
    case "setProvider":
      return setProvider(state, command);
    case "askMachine":
      return askMachine(state, command);
    case "noteMachine":
      return noteMachine(state, command);
    case "giveUpMachine":
      return giveUpMachine(state, command);
    case "forgetMachine":
      return forgetMachine(state, command);
    case "noteStrays":
      return noteStrays(state, command);
    case "noteTrouble":
      return noteTrouble(state, command);
  }
}
