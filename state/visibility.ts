import { nodeId, poolId } from "../model/ids.ts";
import type { Reservation } from "../model/node/reservation.ts";
import type { Access } from "../model/users/principal.ts";
import type { StateView } from "./state-view.ts";

type View = Pick<StateView, "mesh" | "cloud" | "nodes">;

/**
 * The names that the users of one workspace may learn. Under user isolation, those from other workspaces are hidden.
 * Numbers and amounts are not: they explain why a job waits.
 */
export class Visibility {
  readonly #view: View;
  readonly #only: string | null;

  /** @param workspace null for a role in the whole mesh */
  constructor(view: View, workspace: string | null) {
    this.#view = view;
    this.#only = view.mesh?.userIsolation === true ? workspace : null;
  }

  static forUser(view: View, { workspace }: Access): Visibility {
    return new Visibility(view, workspace ?? null);
  }

  /** For the texts of a job, which are the same for all its readers. */
  static forSubmitter(view: View, name: string): Visibility {
    return new Visibility(view, workspaceOf(view.mesh, name));
  }

  get showsAll(): boolean {
    return this.#only === null;
  }

  /** @param workspace undefined for something that all share */
  showsWorkspace(workspace: string | undefined): boolean {
    return this.showsAll || workspace === undefined || workspace === this.#only;
  }

  showsUser(name: string): boolean {
    return this.showsAll || this.showsWorkspace(workspaceOf(this.#view.mesh, name) ?? undefined);
  }

  /** Stricter than `showsUser`: usage outlasts a revoked token, whose workspace is then unknown. */
  showsUsageOf(user: string): boolean {
    return this.showsAll || workspaceOf(this.#view.mesh, user) === this.#only;
  }

  showsPool(name: string | null | undefined): boolean {
    return !name || this.showsWorkspace(this.#view.cloud.plans.get(poolId(name))?.workspace);
  }

  /** A node is hidden with its pool, because the mesh names machines after their pools. */
  showsNode(name: string): boolean {
    const { nodes, cloud } = this.#view;
    return this.showsPool(nodes.get(nodeId(name))?.facts?.pool ?? cloud.machines.get(nodeId(name))?.pool);
  }

  /** For a list that must stay complete, such as the voters: a hidden node goes by its number. */
  maskNode(name: string): string {
    return this.showsNode(name) ? name : `#${this.#view.nodes.get(nodeId(name))?.number ?? 0}`;
  }

  maskReservation(reservation: Reservation): Reservation {
    const shown = reservation.forWhom.filter((name) => {
      const [, workspace] = name.split(":");
      return workspace === undefined ? this.showsUser(name) : this.showsWorkspace(workspace);
    });
    if (shown.length === reservation.forWhom.length) return reservation;
    return { ...reservation, forWhom: [...shown, "another workspace"], reason: "" };
  }
}

/** The workspace to which the name of a user or token belongs; null for none. */
function workspaceOf(mesh: View["mesh"], name: string): string | null {
  const user = mesh?.people?.find((one) => one.name === name);
  if (user !== undefined) return user.workspace ?? null;
  const token = mesh?.apiTokens?.find((one) => one.name === name);
  const creator = mesh?.people?.find((one) => one.name === token?.by);
  return creator?.workspace ?? token?.workspace ?? null;
}
