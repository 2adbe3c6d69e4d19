import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { daemonProgram as program } from "../../package/programs.fixture.ts";
import { DataFolder } from "../setup/data-folder.ts";
import { VERSION } from "../setup/version.ts";

const askVersion = (env: NodeJS.ProcessEnv, uid?: number): string => {
  const options = {
    env,
    cwd: "/",
    encoding: "utf8",
    ...(uid === undefined ? {} : { uid, gid: uid }),
  } as const;
  const { stdout, stderr } = spawnSync(process.execPath, [program, "--version"], options);
  return stdout + stderr;
};

it("starts whatever the environment variables of its libraries contain", () => {
  const wrong = { GRPC_DEFAULT_SSL_ROOTS_FILE_PATH: "/not/there", GRPC_SSL_CIPHER_SUITES: "none" };
  expect(askVersion({ HOME: "not a path", ...wrong })).toBe(`${VERSION}\n`);
});

it("starts for a user without a home folder", ({ skip }) => {
  const nobody = 54_321;
  if (process.getuid?.() !== 0) skip("only root can run it as another user");
  if (spawnSync("test", ["-r", program], { uid: nobody }).status !== 0)
    skip("other users cannot read this folder");
  expect(askVersion({}, nobody)).toBe(`${VERSION}\n`);
});

it.each([
  ["10.0.0.4", "10.0.0.4:7480", "Note: this machine does not have the address"],
  ["fd00::5", "[fd00::5]:7480", "Note: this machine does not have the address"],
  ["[fd00::5]:7000", "[fd00::5]:7000", "Note: this machine does not have the address"],
  ["0.0.0.0", "0.0.0.0:7480", "Note: other machines cannot reach this machine at 0.0.0.0:7480. "],
])("can be reached at %s, with the default port if none is given", (typed, advertise, remark) => {
  const dir = mkdtempSync(join(tmpdir(), "gm-address-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const places = ["--data", join(dir, "data"), "--context-dir", join(dir, "context")];
  const words = [program, "init", "--no-start", "--advertise", typed, ...places];
  const { stderr } = spawnSync(process.execPath, words, { encoding: "utf8" });
  expect(stderr.slice(0, remark.length || undefined)).toBe(remark);
  expect(new DataFolder(join(dir, "data")).readConfig()).toMatchObject({ advertise });
});
