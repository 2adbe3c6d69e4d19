import { expect, it } from "vitest";
import { borrowMesh } from "../../harness/shared-mesh.ts";

const mesh = await borrowMesh();

/** Saves on SIGUSR1 and goes on, until SIGTERM kills it. */
const TRAINING = `[ "$GPUMESH_ATTEMPT" = 1 ] || exec cat out/last
trap 'mkdir -p out; cp sender out/last' USR1
echo $$ >pid; echo ready
while :; do sleep 0.1; done`;

/** The node without a task sends the signal, and the first node waits for the save. */
const ON_PREEMPT = `if [ "$GPUMESH_NODE_INDEX" = 0 ]; then
  until [ -s out/last ]; do sleep 0.1; done
elif [ -s "$GPUMESH_STOP_FILE" ]; then
  "$OMPI_MCA_plm_rsh_agent" "\${GPUMESH_NODES%,*}" "echo node $GPUMESH_NODE_INDEX >sender; "'kill -USR1 $(cat pid)'
fi
exit 3`;

it("each node of a preempted job runs onPreempt, and the next attempt has the save that it caused", async () => {
  const id = await mesh.submit({
    nodeCount: 2,
    schedulingPriority: "low",
    checkpoint: "out",
    customToolkitSettings: { commandLine: TRAINING },
    stopGrace: "10m",
    onPreempt: ON_PREEMPT,
  });
  await mesh.inState(id, "running");
  await mesh.until(async () => (await mesh.log(id)).includes("ready"), "the handler");
  await mesh.submit({ nodeCount: 3, slotsPerNode: 2, schedulingPriority: "high", command: "true" });
  await mesh.client.wait(id);
  await mesh.succeeded(id);
  expect(await mesh.log(id)).toBe("node 1\n");
});
