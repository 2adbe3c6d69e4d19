import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, expect, it, onTestFinished, vi } from "vitest";
import { createAuthority } from "../security/ca.ts";
import { formatJoinToken, newTokenSecret } from "../security/join-token.ts";
import { nodeCommand } from "./node-options.ts";
import { credentialsCommand } from "./credentials-command.ts";
import { loginCommand } from "./login-command.ts";

afterEach(() => void vi.unstubAllEnvs());

it("credentials go where GPUMESH_CONTEXT makes other commands look", () => {
  vi.stubEnv("GPUMESH_CONTEXT", "/srv/second");
  for (const command of [loginCommand(), credentialsCommand(), nodeCommand("join")])
    expect(command.opts()).toMatchObject({ contextDir: "/srv/second" });
});

it("login calls nobody if it could not store the credentials", async () => {
  const dir = mkdtempSync(join(tmpdir(), "gm-login-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const folder = join(dir, "link");
  symlinkSync(join(dir, "not/mounted"), folder);
  const { spkiDigest: digest } = await createAuthority("m1");
  const token = formatJoinToken({ address: "127.0.0.1:1", digest, id: "0123abcd", secret: newTokenSecret() });
  await expect(loginCommand().parseAsync([token, "--context", folder], { from: "user" })).rejects.toThrow(
    `cannot write credentials to ${folder}`,
  );
});
