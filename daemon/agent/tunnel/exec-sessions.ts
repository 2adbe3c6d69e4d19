import { userCommandName } from "../part/part-plan.ts";
import type { Agent } from "../agent.ts";
import type { CommandSite } from "../remote-shell/run-shell.ts";
import { ExecSession, wasPaused } from "./exec-session.ts";
import { stopCommand } from "./kept-children.ts";
import type { NodeCommands } from "./node-commands.ts";
import type { UserCommand } from "./user-command.ts";
import type { PartRunner } from "../part/part-runner.ts";

export const CALLER_AWAY_MS_MAX = 60_000;

/** The commands of users on this node. A command whose caller is gone without notice waits a while for it. */
export class ExecSessions {
  readonly node: NodeCommands;
  readonly #agent: Agent;
  readonly #callerAwayMsMax: number;
  /** By place and name. */
  readonly #known = new Map<string, ExecSession>();

  constructor(agent: Agent, node: NodeCommands, callerAwayMsMax = CALLER_AWAY_MS_MAX) {
    this.#agent = agent;
    this.node = node;
    this.#callerAwayMsMax = callerAwayMsMax;
    // Commands that an earlier daemon has left wait as long as any other for their callers.
    setTimeout(() => this.#stopForgotten(), callerAwayMsMax).unref();
  }

  /** The command that the caller means, or a new one if there is none. Throws with a one-line message for the user. */
  find(place: CommandSite, wanted: UserCommand, onNew: () => void): ExecSession {
    const key = `${place.name}/${userCommandName(wanted.id)}`;
    const known = this.#known.get(key);
    if (known !== undefined) return known;
    for (const [other, { hasEnded }] of this.#known) if (hasEnded) this.#known.delete(other);
    const command = new ExecSession(place, wanted, this.#callerAwayMsMax);
    this.#known.set(key, command);
    onNew();
    return command;
  }

  #stopForgotten(): void {
    const isAttached = (place: string, name: string): boolean => this.#known.has(`${place}/${name}`);
    this.node.removeForgotten((id) => isAttached(id, userCommandName(id))).catch(() => undefined);
    const stopIn = (part: PartRunner): void => {
      const forgotten = part.userCommands().filter((name) => !isAttached(part.name, name));
      if (forgotten.length > 0 && wasPaused(part, this.#callerAwayMsMax))
        return void setTimeout(() => stopIn(part), this.#callerAwayMsMax).unref();
      // A command may have ended by itself.
      for (const name of forgotten) stopCommand(part, name).catch(() => undefined);
    };
    for (const part of this.#agent.parts()) stopIn(part);
  }
}
