import { expect, it } from "vitest";
import type { Command } from "../../../model/command.ts";
import { nodeId } from "../../../model/ids.ts";
import type { NodeFault } from "../../../model/node/node.ts";
import { caller, contextOf, machine, NOW, propose, storeOfMesh } from "../api.fixture.ts";
import { listNodes } from "./mesh-calls.ts";

const one = nodeId("one");

const fault = { kind: "disk", reason: "the disk is full", since: NOW, stopsJobs: true } as const;

/** Node `one` with the GPUs `indexes` (two by default), of which `sick` are sick. */
function registerWith(
  sick: readonly number[] = [],
  indexes: readonly number[] = [0, 1],
  faults: readonly NodeFault[] = [],
): Command {
  const facts = machine("one");
  const gpus = indexes.map((index) => ({
    uuid: `GPU-${index}`,
    index,
    name: "H100",
    memoryMiB: null,
    minorNumber: null,
    pciBusId: String(index),
    healthy: !sick.includes(index),
    reasons: sick.includes(index) ? ["Xid 79"] : [],
    withheld: null,
  }));
  return {
    kind: "registerNode",
    at: NOW,
    facts: { ...facts, faults, inventory: { ...facts.inventory, gpus } },
  };
}

it("shows the most important state of a node, and the reason", async () => {
  const store = await storeOfMesh();
  const standingAfter = async (command: Command): Promise<string> => {
    await propose(store, command);
    const [node] =
      (await listNodes(contextOf(store), { cursor: 0, name: "", pool: "" }, caller("alice"))).nodes ?? [];
    return `${node?.state}: ${node?.reason}`;
  };
  expect(await standingAfter(registerWith())).toBe("idle: ");
  expect(await standingAfter(registerWith([1]))).toBe("idle: GPU 1: Xid 79");
  expect(await standingAfter(registerWith([0, 1]))).toBe("unhealthy: GPU 0: Xid 79; GPU 1: Xid 79");
  expect(await standingAfter(registerWith([], [0]))).toBe(
    "idle: 1 of the GPUs that it had is gone, H100 at 1: " +
      "look for it with lspci, or accept it: gpumesh node clear one --reason TEXT",
  );
  expect(await standingAfter(registerWith())).toBe("idle: ");
  const withFault = (stopsJobs: boolean): Command => registerWith([], [0, 1], [{ ...fault, stopsJobs }]);
  expect(await standingAfter(withFault(false))).toBe("idle: the disk is full");
  expect(await standingAfter(withFault(true))).toBe("unhealthy: the disk is full");
  await propose(store, registerWith());
  const request = { at: NOW, requestId: "request-1", by: "ada", reason: "new board" } as const;
  const drain = { kind: "drainNodes", nodes: [one], deadline: null, ...request } as const;
  expect(await standingAfter(drain)).toBe("draining: drained by ada: new board");
  const session = store.view().nodes.get(one)?.session;
  if (session === undefined) throw new Error("there is no node one");
  const note = { kind: "noteSilence", at: NOW, node: one, session, reason: "not heard" } as const;
  expect(await standingAfter(note)).toBe("unhealthy: not heard");
  const expire = { kind: "expireNode", at: NOW, node: one, session, reason: "silent" } as const;
  expect(await standingAfter(expire)).toBe("lost: silent");
});
