import { cpSync, existsSync, globSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { rolldown, type Plugin, type RolldownOutput } from "rolldown";
import { blake3Package } from "./node-package.ts";

const root = join(import.meta.dirname, "..");

/** The daemon's programs and the client, at the places where child processes and package.json look for them. */
const ENTRIES = {
  "cli/client/main": "cli/client/client.ts",
  "daemon/main": "daemon/main.js",
  "daemon/checkpoints/snapshots/lane-main": "daemon/checkpoints/snapshots/lane-main.js",
  "daemon/executor/fork-server/main": "daemon/executor/fork-server/main.js",
  "daemon/guarded-fs/main": "daemon/guarded-fs/main.js",
  "daemon/workers/worker-main": "daemon/workers/worker-main.js",
};

/** Files that the code reads from its own folder, and the client's types. */
const FILES = [
  "dashboard/*.{html,css}",
  "{cli,clients,daemon,runtime,slurm}/**/*.{sh,py}",
  "cli/commands/pool/pool-test/tcp-worker.ts",
  "proto/gen/client.d.ts",
  "node_modules/@grpc/grpc-js/proto/**/*.proto",
  "node_modules/dockerode/lib/proto/**/*.proto",
  "node_modules/classic-level/prebuilds/linux-{x64,arm64}/*.node",
];

/** ssh2 does without these parts. */
const external = ["cpu-features", /\.node$/];

export interface Bundle {
  readonly folder: string;
  readonly version: string;
  /** The folders of the packages whose code is inside. */
  readonly packages: readonly string[];
}

/** Writes the programs and the client into a folder, with all that they need but Node. */
export async function writeBundle(folder: string): Promise<Bundle> {
  const used = new Set<string>();
  const build = await rolldown({
    cwd: root,
    input: ENTRIES,
    platform: "node",
    external,
    plugins: [withoutTypes, ownPlaces(used)],
  });
  const options = { entryFileNames: "[name].js", chunkFileNames: "chunks/[name]-[hash].js" };
  const { output } = await build.write({ dir: folder, ...options });
  await build.close();
  const command = await writeCommand(folder, used);
  const page = await writePage(folder);
  for (const path of globSync(FILES, { cwd: root })) cpSync(join(root, path), join(folder, placeOf(path)));
  // npm leaves this out of a package, and installs the one for its machine.
  for (const path of globSync(`node_modules/${blake3Package("*")}`, { cwd: root }))
    cpSync(join(root, path), join(folder, path), { recursive: true });
  const description = packageJson();
  writeFileSync(join(folder, "package.json"), `${JSON.stringify(description, null, 2)}\n`);
  const missing = [...used].filter((place) => !existsSync(join(folder, place)));
  if (missing.length > 0)
    throw new Error(
      `the code uses files that the bundle lacks; name them in ${import.meta.filename}: ${missing.join(", ")}`,
    );
  const modules = [...output, ...command, ...page].flatMap((file) =>
    file.type === "chunk" ? file.moduleIds : [],
  );
  const packages = [...new Set(modules.flatMap(packageOf))].toSorted();
  return { folder, version: description.version, packages };
}

/**
 * `gpumesh` as CommonJS. Node loads that faster: to `import` one of its own modules also loads all that
 * this module offers lazily (`getESMFacade` in lib/internal/bootstrap/realm.js).
 */
async function writeCommand(folder: string, used: Set<string>): Promise<RolldownOutput["output"]> {
  // Only a checkout looks for the modules of the dashboard.
  const transform = { define: { "import.meta.resolve": "undefined" } };
  const input = { "cli/command": "cli/main.ts" };
  const build = await rolldown({
    cwd: root,
    input,
    platform: "node",
    external,
    transform,
    plugins: [ownPlaces(used)],
  });
  const names = { entryFileNames: "[name].cjs", chunkFileNames: "cli/chunks/[name]-[hash].cjs" };
  const { output } = await build.write({ dir: folder, format: "cjs", strict: true, ...names });
  await build.close();
  cpSync(join(root, "package/start.cjs"), join(folder, "cli/main.cjs"));
  writeFileSync(join(folder, "cli/main.js"), 'import "./main.cjs";\n');
  return output;
}

/** The dashboard's modules in one file for browsers. */
async function writePage(folder: string): Promise<RolldownOutput["output"]> {
  const build = await rolldown({ cwd: root, input: "dashboard/page.ts", platform: "browser" });
  const { output } = await build.write({ file: join(folder, "dashboard/page.js"), minify: true });
  await build.close();
  return output;
}

/** What is left of package.json: all packages but Node are inside. */
function packageJson(): { readonly version: string } {
  const text = readFileSync(join(root, "package.json"), "utf8");
  const { version, ...others } = JSON.parse(text) as { version: string } & Record<string, unknown>;
  const needless = new Set(["private", "files", "scripts", "dependencies", "devDependencies"]);
  return { version, ...Object.fromEntries(Object.entries(others).filter(([name]) => !needless.has(name))) };
}

/** The folder of the package that a module belongs to; none for our own modules. */
function packageOf(module: string): readonly string[] {
  if (module.startsWith("\0rolldown/")) return [join(root, "node_modules/rolldown")];
  return /^.*\/node_modules\/(?:@[^/]+\/)?[^/]+/.exec(module) ?? [];
}

/** npm leaves out folders named `node_modules`. */
function placeOf(path: string): string {
  return path.replace(/^.*?node_modules\//, "packages/");
}

/** Node need not learn to run TypeScript. */
const withoutTypes: Plugin = {
  name: "without-types",
  load: { filter: { id: /\/package\/strip-types\.js$/ }, handler: () => "" },
};

/**
 * Code finds its files from its own place. The bundle puts it into another file, so this plugin writes into the code
 * where it would be. The path from the new file is known only when that is written.
 *
 * @param used receives the places of files that our code names
 */
function ownPlaces(used: Set<string>): Plugin {
  return {
    name: "own-places",
    transform: {
      filter: { code: /import\.meta\.(?:url|dirname)|__dirname|__filename/ },
      handler(code, id) {
        const place = placeOf(relative(root, id));
        const named = code.matchAll(
          /\(\s*(?:import\.meta\.dirname,\s*)?"(\.{0,2}[\w./-]+)"(?:,\s*import\.meta\.url)?\s*\)/g,
        );
        for (const [call, path = ""] of named)
          if (call.includes("import.meta")) used.add(join(dirname(place), path));
        return code
          .replaceAll("import.meta.url", `OWN_URL("${place}")`)
          .replaceAll(/import\.meta\.dirname|\b__dirname\b/g, `OWN_PATH("${dirname(place)}")`)
          .replaceAll(/\b__filename\b/g, `OWN_PATH("${place}")`);
      },
    },
    renderChunk(code, { fileName }) {
      const up = "../".repeat(fileName.split("/").length - 1);
      const here = fileName.endsWith(".cjs") ? "__dirname" : "import.meta.dirname";
      const path = `process.getBuiltinModule("node:path").join(${here}, "${up}$1")`;
      return code
        .replaceAll(
          /OWN_URL\("([^"]+)"\)/g,
          `process.getBuiltinModule("node:url").pathToFileURL(${path}).href`,
        )
        .replaceAll(/OWN_PATH\("([^"]+)"\)/g, path);
    },
  };
}
