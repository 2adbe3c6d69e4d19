import { expect, it } from "vitest";
import { TestCluster } from "../../../state/testing/cluster.fixture.ts";
import { seal, unsealInMesh } from "../../security/sealing.ts";

it("leaves an ended job as it is through rotations of the key, and still opens its secret", () => {
  const cluster = new TestCluster();
  cluster.register("dev1");
  const label = { owner: "request", name: "TOKEN" };
  const sealed = seal("key", label, "value");
  const job = cluster.submit({ secrets: [{ name: label.name, sealed }] });
  cluster.cancel(job);
  const ended = cluster.job(job);
  for (const number of [1, 2, 3]) {
    const at = cluster.now;
    const authority = { certificatePem: "", privateKeyPem: `key ${number}` };
    cluster.must({ kind: "beginCaRotation", at, number, authority });
    cluster.must({ kind: "resealSecrets", at, values: [[sealed, "other"]] });
    cluster.must({ kind: "retireCa", at, number, by: "alice", force: true });
    expect(cluster.job(job)).toBe(ended);
    expect(unsealInMesh(cluster.state.mesh, label, sealed)).toBe("value");
  }
});
