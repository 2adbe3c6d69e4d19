import { expect, it } from "vitest";
import { nodeId } from "../../model/ids.ts";
import { REGISTRY_PASSWORD } from "../../model/secrets/secret.ts";
import { TestCluster } from "../../state/testing/cluster.fixture.ts";
import { KEPT_OWNER, seal } from "../security/sealing.ts";
import { secretsOfJob, settingsForNodes } from "../orders/open-secrets.ts";
import { ordersFor } from "./orders.ts";

const [owner, name] = ["request-1", "KEY"];

/** Job 1 on node n1, with a secret. */
function placed() {
  const cluster = new TestCluster();
  cluster.register("n1");
  const key = cluster.state.mesh?.authority.privateKeyPem ?? "";
  const secrets = [{ name, sealed: seal(key, { owner, name }, "hunter2") }];
  const sealed = seal(key, { owner, name: REGISTRY_PASSWORD }, "hunter3");
  const id = cluster.submit(
    { secrets, container: { image: "i", login: { username: "ann", password: { sealed } } } },
    owner,
  );
  cluster.place(id, "n1");
  const order = () =>
    ordersFor(cluster.state, nodeId("n1"), cluster.node("n1").session, { term: 1, now: cluster.now })
      .map((one) => one.message())
      .at(-1);
  return { cluster, id, order };
}

it("orders that may start a command contain the values of the secrets, but not in the spec", () => {
  const { cluster, id, order } = placed();
  const secrets = { values: { KEY: "hunter2" }, registryPassword: "hunter3" };
  const { prepare } = order() ?? {};
  expect(prepare?.secrets).toEqual(secrets);
  expect(JSON.parse(prepare?.specJson ?? "")).toMatchObject({ secrets: [{ name, sealed: "" }] });
  cluster.prepare(id);
  cluster.start(id);
  expect(order()).toMatchObject({ start: { secrets } });
});

it("a job gets the value that a secret of the mesh has at its start, or the reason why it is missing", () => {
  const { cluster, id } = placed();
  const job = cluster.job(id);
  const spec = { ...job.spec, secrets: [{ name: "TOKEN", kept: "team-key" }] };
  const opened = () => secretsOfJob(cluster.state, { ...job, spec });
  const set = (value: string | null) => {
    const label = { owner: KEPT_OWNER, name: "team-key" };
    const sealed =
      value === null ? null : seal(cluster.state.mesh?.authority.privateKeyPem ?? "", label, value);
    const requestId = `secret-${cluster.log.length}`;
    cluster.must({ kind: "setSecret", at: cluster.now, requestId, name: label.name, sealed, by: "ann" });
  };
  for (const value of ["old", "new"]) {
    set(value);
    expect(opened()?.values).toEqual({ TOKEN: value });
  }
  const task = { version: 1, commandLine: "a", environment: [], timeoutSeconds: 1, secrets: spec.secrets };
  expect(
    settingsForNodes(cluster.state, { version: 1, setupTask: task, healthChecks: [] }).setupTask,
  ).toEqual({
    version: 1,
    commandLine: "a",
    environment: [{ name: "TOKEN", value: "new" }],
    timeoutSeconds: 1,
  });
  set(null);
  expect(opened()).toEqual({
    fault: "secret team-key no longer exists: run gpumesh secret set team-key",
  });
});

it("the jobs of an array can read its secrets, and other jobs cannot", () => {
  const { cluster, id } = placed();
  const job = cluster.job(id);
  expect(secretsOfJob(cluster.state, { ...job, requestId: `${owner}/7` })?.values).toEqual({
    KEY: "hunter2",
  });
  expect(secretsOfJob(cluster.state, { ...job, requestId: "request-2" })).toEqual({
    fault: "the secret KEY can no longer be read: submit the job again",
  });
});
