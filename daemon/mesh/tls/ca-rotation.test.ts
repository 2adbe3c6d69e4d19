import { X509Certificate } from "node:crypto";
import { expect, it, onTestFinished } from "vitest";
import type { MeshAuthority } from "../../../model/secrets/ca-rotation.ts";
import { createSuccessor, spkiDigestOf } from "../../security/ca.ts";
import type { Credentials } from "../../security/credentials-store.ts";
import { holderDigest } from "../../security/identity.ts";
import { readIssued, renewed, withRenewed } from "../../security/renewal.ts";
import { isAboutReplaced, retiredAuthorities, whyRetired } from "../../security/retired-keys.ts";
import { fetchAuthority, openChannel } from "./channels.ts";
import { call, callOnce, makeMesh, runDaemon } from "./listener.fixture.ts";

const mesh = await makeMesh("mesh");
const first = mesh.authority;
const second = await createSuccessor("mesh", first, new Date());
const third = await createSuccessor("mesh", second, new Date());
const [node, ada] = [
  await stagesOf(await mesh.issue("daemon", "one")),
  await stagesOf(await mesh.issue("client", "ada")),
];

async function moved(
  member: Credentials,
  ...trusted: [MeshAuthority, ...MeshAuthority[]]
): Promise<Credentials> {
  const present = readIssued(member.authorityPem, member.certificatePem);
  const authorities = trusted.map(({ certificatePem }) => certificatePem).join("");
  const next = present && withRenewed(member, await renewed(trusted[0], present, new Date()), authorities);
  if (next === null) throw new Error("not taken");
  return next;
}

async function stagesOf(before: Credentials) {
  const during = await moved(before, second, first);
  const after = await moved(during, second);
  return { before, during, after, afterNext: await moved(after, third) };
}

async function serve(own: Credentials) {
  const daemon = await runDaemon(own);
  onTestFinished(() => daemon.stop());
  return {
    ...daemon,
    open: (identity: Credentials) => openChannel({ address: daemon.address, peerName: "one", identity }),
  };
}

it.each([
  ["before", "during"],
  ["during", "before"],
  ["during", "during"],
  ["during", "after"],
  ["after", "during"],
  ["afterNext", "afterNext"],
] as const)("a daemon at the stage %s serves a member at the stage %s", async (own, theirs) => {
  const { open } = await serve(node[own]);
  expect(await callOnce(open(ada[theirs]), "whoAmI")).toContain("ada");
});

it.each(["after", "afterNext"] as const)(
  "at the stage %s, the old key is refused with the way back",
  async (own) => {
    const { open } = await serve(node[own]);
    await expect(callOnce(open(ada.before), "whoAmI")).rejects.toThrow("sudo gpumesh credentials");
    await expect(callOnce(open(node.before), "whoAmI")).rejects.toThrow("gpumesh node remove one");
  },
);

it("refuses another successor of the old key", async () => {
  const other = await moved(ada.before, await createSuccessor("mesh", first, new Date()), first);
  const daemon = await serve(node.after);
  await expect(callOnce(daemon.open(other), "whoAmI")).rejects.toThrow("UNAVAILABLE");
  expect(await daemon.refusal(1)).toContain("not signed by this mesh's CA");
});

it("keeps the open connection of a renewed key, and cuts that of another key with the same name", async () => {
  const { open, listener, refusals } = await serve(node.before);
  const [kept, cut] = [open(ada.before), open(await mesh.issue("client", "ada"))];
  await Promise.all([call(kept, "whoAmI"), call(cut, "whoAmI")]);
  listener.renew(node.after);
  listener.disconnectRetired(new Set([holderDigest(new X509Certificate(ada.after.certificatePem))]));
  expect(refusals).toHaveLength(1);
  expect(await callOnce(kept, "whoAmI")).toContain("ada");
  await expect(callOnce(cut, "whoAmI")).rejects.toBeInstanceOf(Error);
});

it("never trusts a retired key again, nor a key that the present one has not signed", async () => {
  expect((await moved(node.after, second, first)).authorityPem).toBe(second.certificatePem);
  await expect(moved(node.during, first)).rejects.toThrow("not taken");
  await expect(moved(node.before, (await makeMesh("mesh")).authority)).rejects.toThrow("not taken");
});

it("proves itself to the tokens of each of its keys", async () => {
  const { address } = await serve(node.afterNext);
  for (const { certificatePem } of [first, second, third]) {
    const digest = spkiDigestOf(new X509Certificate(certificatePem));
    expect(spkiDigestOf(new X509Certificate(await fetchAuthority(address, digest)))).toBe(digest);
  }
});

it("lets a node tell the refusal of its present certificate from that of a replaced one", () => {
  const refusal =
    whyRetired(retiredAuthorities(node.after), new X509Certificate(node.before.certificatePem)) ?? "";
  expect([isAboutReplaced(refusal, node.before), isAboutReplaced(refusal, node.during)]).toEqual([
    false,
    true,
  ]);
});
