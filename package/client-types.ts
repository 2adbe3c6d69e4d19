import { join } from "node:path";
import { parseArgs } from "node:util";
import { rolldown } from "rolldown";
import { dts } from "rolldown-plugin-dts";

/** Writes the declarations of `gpumesh/client` into one file, client.d.ts, that needs no other package. */
const { values } = parseArgs({ options: { outDir: { type: "string" } } });
if (values.outDir === undefined) throw new Error("--outDir is missing");

const root = join(import.meta.dirname, "..");
const build = await rolldown({
  cwd: root,
  input: "cli/client/client.ts",
  // TypeScript 7 has only its command.
  plugins: [dts({ tsgo: { path: join(root, "node_modules/.bin/tsc") }, dtsOnly: true })],
  external: [/^node:/, /^@grpc\//],
});
const { output } = await build.write({ dir: values.outDir });
await build.close();
// A message as it is sent has a type of another package, Long. As it comes back (`__Output`), it has not.
const [text = ""] = output.flatMap((file) => (file.type === "chunk" ? file.code : []));
const foreign = /^import .*"(?!node:)[^"]+";$/m.exec(text);
if (foreign !== null) throw new Error(`the client's types need what users do not have: ${foreign[0]}`);
