import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { TestMesh } from "../harness/test-mesh.ts";
import { cliProgram } from "../../package/programs.fixture.ts";
import { MARK_NAME } from "../runner/left-behind.ts";

/** The variables of a shell in which `gpumesh` calls this mesh, and whose home is an empty folder. */
export function environmentFor(
  mesh: Pick<TestMesh, "dir" | "contextDir">,
): Readonly<
  Record<"PATH" | "HOME" | "GPUMESH_CONTEXT" | "GPUMESH_AGENT" | "LANG" | typeof MARK_NAME, string>
> {
  const [bin, home] = [join(mesh.dir, "bin"), join(mesh.dir, "home")];
  for (const folder of [bin, home]) mkdirSync(folder, { recursive: true });
  writeFileSync(join(bin, "gpumesh"), `#!/bin/sh\nexec ${process.execPath} ${cliProgram} "$@"\n`, {
    mode: 0o755,
  });
  return {
    PATH: `${bin}:/usr/bin:/bin`,
    HOME: home,
    GPUMESH_CONTEXT: mesh.contextDir,
    GPUMESH_AGENT: "off",
    LANG: "C.UTF-8",
    [MARK_NAME]: process.env[MARK_NAME] ?? "",
  };
}
