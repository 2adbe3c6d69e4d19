import { storeOfMesh, machine, propose, NOW, SECRET } from "../../../daemon/api/api.fixture.ts";
import { hashSecret } from "../../../daemon/security/join-token.ts";
import type { MemoryStore } from "../../../daemon/state-store/testing/memory-store.ts";
import { cycle } from "../../../scheduler/cycle.ts";
import type { Command } from "../../../model/command.ts";
import { FORMAT } from "../../../model/format.ts";
import { jobId, nodeId } from "../../../model/ids.ts";
import { testFacts, testSpec } from "../../../state/testing/cluster.fixture.ts";

/** A mesh whose nodes have 8 GPUs each, and are full. Two fifths of the jobs have ended, and the others start or wait. */
export async function largeStore(nodes: number, jobs: number): Promise<MemoryStore> {
  const store = await storeOfMesh({ certificatePem: "", privateKeyPem: "key" });
  const all = (commands: readonly Command[]): Promise<unknown> =>
    Promise.all(commands.map((command) => propose(store, command)));
  await all([{ kind: "registerNode", at: NOW, facts: machine("one") }]);
  const token = { tokenId: "t1", secretHash: hashSecret(SECRET) };
  await all(
    Array.from({ length: nodes - 1 }, (_, nth) => `gpu-${nth + 1}`).flatMap((name): Command[] => [
      { kind: "admitNode", at: NOW, requestId: `admit-${name}`, node: nodeId(name), ...token },
      { kind: "registerNode", at: NOW, facts: testFacts(name, { format: FORMAT }) },
    ]),
  );
  const at = Date.now();
  await all(
    Array.from({ length: jobs }, (_, nth): Command[] => {
      const spec = testSpec({ shape: { kind: "share", gpus: 2 ** (nth % 4), slots: 1 } });
      const submit = {
        kind: "submitJob",
        at,
        requestId: `job-${nth}`,
        spec,
        submittedBy: `user-${nth % 20}`,
      } as const;
      const cancel = {
        kind: "cancelJob",
        at,
        requestId: `end-${nth}`,
        job: jobId(nth + 1),
        by: "admin",
      } as const;
      return nth < 0.4 * jobs ? [submit, cancel] : [submit];
    }).flat(),
  );
  await all(cycle(store.view(), at, { token: () => "secret" }));
  return store;
}
