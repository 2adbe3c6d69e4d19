import { standing } from "../../../../model/node/witnesses.ts";
import { nameOf } from "../ground-truth.ts";
import type { Rank } from "../ground-truth.ts";
import type { MeshNode } from "../mesh-node.ts";
import type { World } from "../simulation.ts";

/** After being healthy for this time, a node has found the leader or the witnesses and has a lease. */
const WELL_MS = 10_000;

/**
 * A node may be lost because of its own faults, or those of its links to the leader, but not because of a fault of the
 * leader. Time during which the leader is stopped does not count as healthy: the leader may have found the node silent
 * before.
 */
export function checkLoss(world: World, name: string): void {
  const node = world.nodes.find((each) => each.name === name);
  // There is none while an election commits the proposals of the last one.
  const leader = world.nodes[(world.consensus.leader ?? 0) - 1];
  if (node === undefined || leader === undefined) return;
  const wellSince = Math.max(node.wellSince, clearSince(world, node, leader));
  const wellMs = world.clock.now - wellSince - leader.pausedMsSince(wellSince);
  if (wellMs < WELL_MS) return;
  const seconds = Math.round(wellMs / 1_000);
  world.verdict.fail("a healthy node is not lost", `${name} expires after ${seconds} healthy seconds`);
}

/** Checks that no rank is paused while its node reaches more than half of the witnesses, whichever daemon leads. */
export function checkPause(world: World, rank: Rank): void {
  const { clock, consensus, nodes, verdict } = world;
  const node = nodes.find(({ name }) => name === rank.node);
  const witnesses = consensus.view.mesh?.witnesses;
  if (node === undefined || witnesses === undefined || clock.now - node.wellSince < WELL_MS) return;
  const isHeld = standing(witnesses).every(({ members }) => {
    const inTouch = members.filter((member) => {
      const witness = nodes.find(({ name }) => name === member);
      if (witness === undefined || clock.now - witness.wellSince < WELL_MS) return false;
      return witness === node || clock.now - clearSince(world, node, witness) >= WELL_MS;
    });
    return 2 * inTouch.length > members.length;
  });
  if (isHeld) verdict.fail("a held job is not paused", `${nameOf(rank)} ran into its deadline`);
}

/** The virtual time in ms since which messages between the two arrive without additional delay, in both directions. */
function clearSince({ network: { links } }: World, one: MeshNode, other: MeshNode): number {
  return Math.max(links.clearSince(one.name, other.name), links.clearSince(other.name, one.name));
}
