import { expect, it, onTestFinished } from "vitest";
import { TestMesh } from "../../harness/test-mesh.ts";

it("workers that once voted vote again after a recovery, and jobs of both epochs are listed", async () => {
  const mesh = await TestMesh.start({ daemons: 5, slots: 1 });
  onTestFinished(() => mesh.stop());
  const { client, daemons } = mesh;
  const untilVoters = (names: string): Promise<unknown> =>
    mesh.until(async () => {
      const { members } = await client.voters();
      return (
        members.every(({ role }) => role === "voter") &&
        members
          .map(({ name }) => name)
          .toSorted()
          .join() === names
      );
    }, `the voters ${names}`);
  const voters = (await client.voters()).members.map(({ name }) => name);
  const [survivor, running, restarted] = daemons.filter(({ name }) => voters.includes(name));
  if (!survivor || !running || !restarted) throw new Error("the mesh has three voters");
  const former = [running, restarted];
  const later = daemons.filter((daemon) => !former.includes(daemon));
  for (const { name } of former) await client.setVote(name, "barred");
  await untilVoters(later.map(({ name }) => name).join());
  const job = { nodeCount: 1, customToolkitSettings: { commandLine: "true" } };
  const before = await mesh.submit(job);
  await mesh.succeeded(before);

  await Promise.all([...later, restarted].map((daemon) => daemon.kill()));
  await survivor.run("recover", "--data", survivor.folder, "--yes");
  await Promise.all([survivor.start(), restarted.start()]);
  for (const { name } of former) await client.setVote(name, "automatic");
  await untilVoters([survivor, ...former].map(({ name }) => name).join());

  const after = await mesh.submit(job);
  expect((await client.jobs()).jobs.map(({ id }) => id)).toEqual([after, before]);
  for (const daemon of former) expect(daemon.log()).toContain("this node continues without that log");
}, 300_000);

it("the only voter of a mesh can be recovered", async () => {
  const mesh = await TestMesh.start({ daemons: 1, slots: 1 });
  onTestFinished(() => mesh.stop());
  const only = await mesh.leader();
  await only.kill();
  const recovered = await only.attempt("recover", "--data", only.folder, "--yes");
  expect(recovered.code).toBe(0);
  expect(recovered.output).toContain("in recovery epoch 1.\nTo start this node");
});
