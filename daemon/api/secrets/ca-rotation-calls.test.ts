import { beforeEach, expect, it, vi } from "vitest";
import { jobId } from "../../../model/ids.ts";
import type { JobRecord } from "../../../model/job/job.ts";
import { recordsOf } from "../../../state/records.ts";
import { makeMesh } from "../../mesh/tls/listener.fixture.ts";
import { KEPT_OWNER, ownerOfJob, SUBSCRIPTION_OWNER, unseal, unsealInMesh } from "../../security/sealing.ts";
import type { MemoryStore } from "../../state-store/testing/memory-store.ts";
import { authorityKeyOf, type ApiContext } from "../api-context.ts";
import {
  caller,
  contextOf,
  JOB_FILE,
  jobRequest,
  machine,
  MESH_ID,
  NOW,
  propose,
  storeOfMesh,
} from "../api.fixture.ts";
import { setSubscription } from "../events/subscription-calls.ts";
import { submitJob } from "../jobs/submit-calls.ts";
import { renewFrom } from "../nodes/renew-service.ts";
import { beginCaRotation, finishCaRotation, getCaRotation } from "./ca-rotation-calls.ts";
import { setSecret } from "./secret-calls.ts";

const mesh = await makeMesh(MESH_ID);
let store: MemoryStore;
let context: ApiContext;
beforeEach(async () => {
  store = await storeOfMesh(mesh.authority);
  await propose(store, { kind: "registerNode", at: NOW, facts: machine("one") });
  context = contextOf(store);
});

const begin = (number = 1) => beginCaRotation(context, { number }, caller("ann", store));
const finish = (number = 1, force = false) =>
  finishCaRotation(context, { number, force }, caller("ann", store));
const records = (): string => JSON.stringify([...recordsOf(store.view())]);

function certify(number = 1): Promise<void> {
  const holders = [
    { digest: "a", node: 1 },
    { digest: "b", user: "ann" },
  ];
  return propose(store, { kind: "noteCertified", at: NOW, number, stage: "rotating", holders });
}

function valuesOf({ requestId, spec: { secrets = [] } }: JobRecord): Record<string, string | null> {
  const keys = store.view().mesh;
  return Object.fromEntries(
    secrets.map((secret) => [
      secret.name,
      "sealed" in secret
        ? unsealInMesh(keys, { owner: ownerOfJob(requestId), name: secret.name }, secret.sealed)
        : unsealInMesh(keys, { owner: KEPT_OWNER, name: secret.kept }, keys?.secrets?.[0]?.sealed ?? ""),
    ]),
  );
}

function addApiToken(name: string): Promise<void> {
  const token = { id: name, name, secretHash: "", role: "reader", expiresAt: NOW + 1, by: "ann" } as const;
  return propose(store, { kind: "createApiToken", at: NOW, requestId: name, token });
}

it("seals every value again, also more than one command holds, and opens them at each stage", async () => {
  const [own, place] = ["x".repeat(16_000), "https://hooks.example/key"];
  await setSecret(
    context,
    { requestId: "secret-set", name: "team", value: "kept", workspace: "" },
    caller("ann", store),
  );
  await setSubscription(
    context,
    { requestId: "subscribe", name: "hook", on: ["job.failed"], user: "", way: "webhook", place },
    caller("ann", store),
  );
  const file = `${JOB_FILE}secrets: {TEAM: {secret: team}, OWN: null}\n`;
  for (let nth = 1; nth <= 30; nth += 1) {
    const request = {
      ...jobRequest(`request-${nth}`, file),
      secrets: { OWN: own },
      array: nth === 30 ? "0-3" : "",
    };
    expect((await submitJob(context, request, caller("ann", store))).faults).toEqual([]);
  }
  const opened = () => [1, 29, 31, 32].flatMap((id) => store.view().liveJob(jobId(id)) ?? []).map(valuesOf);
  const wanted = Array.from({ length: 4 }, () => ({ TEAM: "kept", OWN: own }));
  const sealed = (): ReadonlySet<string> => new Set(records().match(/"sealed":"[^"]+"/g));
  for (const number of [1, 2]) {
    const before = sealed();
    expect(before.size).toBe(32);
    await begin(number);
    expect(opened()).toEqual(wanted);
    await certify(number);
    await finish(number);
    expect(opened()).toEqual(wanted);
    expect([...sealed()].some((value) => before.has(value))).toBe(false);
  }
  const hook = store.view().mesh?.subscriptions?.[0]?.sealed ?? "";
  expect(unseal(authorityKeyOf(store), { owner: SUBSCRIPTION_OWNER, name: "hook" }, hook)).toBe(place);
});

it("changes nothing while a voter is down", async () => {
  const before = records();
  vi.spyOn(store, "memberProgress").mockReturnValue(new Map());
  await expect(begin()).rejects.toThrow("one is a voter and does not answer, so nothing was changed");
  expect(records()).toBe(before);
});

it("seals the secret of a sidecar again, in its record and in that of its job", async () => {
  const jobFile = "{slots: 1, components: {train: {command: a}, gen: {command: b, secrets: {KEY: own}}}}";
  await submitJob(context, jobRequest("request-1", jobFile), caller("ann", store));
  const listSealed = (): readonly string[] => records().match(/(?<="sealed":")[^"]+/g) ?? [];
  const before = listSealed();
  expect(before).toHaveLength(2);
  await begin();
  await certify();
  await finish();
  expect(listSealed().filter((sealed) => !before.includes(sealed))).toHaveLength(2);
  const sidecar = store.view().liveJob(jobId(2));
  expect(sidecar && valuesOf(sidecar)).toEqual({ KEY: "own" });
});

it("makes one key for a repeated request, and none before the old key is retired", async () => {
  await expect(finish()).rejects.toThrow("no rotation 1 is under way");
  await Promise.all([begin(), begin()]);
  await expect(begin(2)).rejects.toThrow("rotation 1 is under way");
  expect(store.view().mesh?.rotation?.previous.privateKeyPem).toBe(mesh.authority.privateKeyPem);
});

it("locks out users and old tokens only by force, and a voter never", async () => {
  await propose(store, { kind: "setPerson", at: NOW, requestId: "add-bob", name: "bob", by: "ann" });
  await addApiToken("old");
  await begin();
  await addApiToken("new");
  const { pending } = await getCaRotation(context, {}, caller("ann", store));
  expect(pending.map(({ kind, name }) => `${kind} ${name}`)).toEqual([
    "node one",
    "user ann",
    "user bob",
    "api-token old",
  ]);
  await expect(finish(1, true)).rejects.toThrow("one is a voter and has no new certificate");
  await certify();
  await expect(finish()).rejects.toThrow("user bob still depends on the old key");
  expect(await finish(1, true)).toMatchObject({
    stage: "retired",
    pending: [{ name: "one", automatic: true }],
  });
  expect(store.view().mesh?.apiTokens).toMatchObject([{ name: "new" }]);
  expect(store.view().tokens.get("t1")?.revoked?.by).toBe("ann");
  await expect(certify()).rejects.toThrow("has moved to another stage");
});

it("renews a certificate of the old key only until that key is retired", async () => {
  const { certificatePem: old } = await mesh.issue("daemon", "one");
  await begin();
  const renewed = await renewFrom(store.view(), old, NOW);
  await certify();
  await finish();
  await expect(renewFrom(store.view(), old, NOW)).rejects.toThrow("gpumesh node remove one");
  expect(await renewFrom(store.view(), renewed, NOW)).toContain("CERTIFICATE");
});
