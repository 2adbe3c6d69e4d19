import { status } from "@grpc/grpc-js";
import { expect, it } from "vitest";
import { parse } from "yaml";
import { caller, contextOf, NOW, propose, storeOfMesh } from "../api.fixture.ts";
import { editPoolFile, getPoolFile, setPool } from "./pool-file-calls.ts";

async function poolWith(poolFile: string) {
  const store = await storeOfMesh();
  const [context, pool] = [contextOf(store), "default"];
  await setPool(context, { requestId: "request-file", pool, poolFile }, caller("ann"));
  let requests = 0;
  return {
    store,
    set: (text: string) =>
      setPool(context, { requestId: `request-${requests++}`, pool, poolFile: text }, caller("ann")),
    edit: (settings: string[], requestId = `request-${requests++}`, user = "ann") =>
      editPoolFile(context, { requestId, pool, settings }, caller(user, store)),
    read: async (name = pool): Promise<unknown> =>
      parse((await getPoolFile(context, { pool: name })).poolFile ?? ""),
  };
}

it("changes that are made at the same time all stay", async () => {
  const { edit, read } = await poolWith("{limits: {idle: 1h}}");
  await Promise.all(["A", "B", "C", "D"].map((name) => edit([`env.${name}=1`])));
  expect(await read()).toEqual({ limits: { idle: "1h" }, env: { A: "1", B: "1", C: "1", D: "1" } });
});

it("a repeated request does not undo a later one", async () => {
  const { edit, read } = await poolWith("{}");
  await edit(["limits.time=1h"], "request-first");
  await edit(["limits.time=2h"]);
  expect(await edit(["limits.time=1h"], "request-first")).toEqual({ faults: [] });
  expect(await read()).toEqual({ limits: { time: "2h" } });
});

const CHECK = { name: "disk", commandLine: "df" };

it.each([
  [{ limits: { time: "1h", idle: "2h" } }, "limits.idle=null", { limits: { time: "1h" } }],
  [{ order: "arrival" }, "order=null", { order: "need" }],
  [{}, "preemption=priority", { preemption: "priority" }],
  [{ preemption: "priority" }, "preemption=null", { preemption: "fair" }],
  [{ preemption: "priority" }, "preemption=fair", { preemption: "fair" }],
  [{}, "minRunTime=5m", { preemption: "fair", minRunTime: "5m" }],
  [{ prolog: "a" }, "prolog.timeoutSeconds=5", { prolog: { commandLine: "a", timeoutSeconds: 5 } }],
  [{}, 'env.A={"b": 1}', { env: { A: '{"b": 1}' } }],
  [{}, "healthChecks.disk.commandLine=df", { healthChecks: [CHECK] }],
  [{ healthChecks: [CHECK] }, "healthChecks.disk=null", {}],
  [
    { healthChecks: [CHECK] },
    "healthChecks.disk.intervalSeconds=9",
    { healthChecks: [{ ...CHECK, intervalSeconds: 9 }] },
  ],
])("%j with %s is %j", async (file, setting, expected) => {
  const { edit, read } = await poolWith(JSON.stringify(file));
  expect((await edit([setting])).faults).toEqual([]);
  expect(await read()).toEqual(expected);
});

it.each(["priority", "fair"])("a file without preemption keeps %s", async (preemption) => {
  const { set, read } = await poolWith(JSON.stringify({ preemption }));
  expect((await set("{}")).changes).toEqual({ list: [] });
  expect(await read()).toEqual({ preemption });
});

it("minRunTime alone does not switch a pool to fair preemption", async () => {
  const { set, read } = await poolWith("{preemption: priority}");
  expect((await set("{minRunTime: 5m}")).warning).toContain("minRunTime has no effect");
  expect(await read()).toEqual({ preemption: "priority" });
});

it("one setting that does not fit the others keeps all of them out", async () => {
  const { edit, read } = await poolWith("{defaults: {time: 4h}}");
  expect((await edit(["env.A=1", "limits.time=1h"])).faults).toMatchObject([{ path: "defaults.time" }]);
  await expect(edit(["limits"])).rejects.toMatchObject({ code: status.INVALID_ARGUMENT });
  expect(await read()).toEqual({ defaults: { time: "4h" } });
});

it("an operator cannot turn on the cloud identity this way either", async () => {
  const { store, edit } = await poolWith("{}");
  await propose(store, {
    kind: "setPerson",
    at: NOW,
    requestId: "p",
    name: "op",
    by: "ann",
    role: "operator",
  });
  await expect(edit(["cloudIdentity=true"], "request-op", "op")).rejects.toMatchObject({
    code: status.PERMISSION_DENIED,
  });
});

it("a misspelt pool has no empty file", async () => {
  const { read } = await poolWith("{}");
  await expect(read("defalt")).rejects.toMatchObject({ code: status.NOT_FOUND });
});
