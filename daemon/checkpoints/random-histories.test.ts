import { mkdirSync, renameSync, rmSync, symlinkSync } from "node:fs";
import { dirname } from "node:path";
import fc from "fast-check";
import { expect, it } from "vitest";
import { TestGang } from "./gang.fixture.ts";

const NODES = [0, 1, 2];
const node = fc.constantFrom(...NODES);
const path = fc.constantFrom("last", ".best", "a/shard", "a/meta", "a/b/deep");
const event = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.record({ kind: fc.constantFrom("write", "write", "link", "delete"), node, path }),
  },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant("rename"), node, path, to: path }) },
  {
    weight: 5,
    arbitrary: fc.record({ kind: fc.constantFrom("quiet", "quiet", "pause", "crash", "new daemon") }),
  },
);

type Files = Record<string, string>;

/** One shared disk, on which a path has a version for each node that has written it. */
class Model {
  /** Each node's own directory, now and at the last quiet point. */
  local: Files[] = NODES.map(() => ({}));
  #settled: Files[] = NODES.map(() => ({}));
  touched = NODES.map(() => new Set<string>());
  /** By node. A version without a node came from an earlier attempt. */
  readonly #disk = new Map<string, { node?: number; text: string }[]>();

  quiet(): void {
    for (const node of NODES)
      for (const path of Object.keys(this.#settled[node]!))
        if (!(path in this.local[node]!)) this.#disk.delete(path);
    for (const node of NODES)
      for (const [path, text] of Object.entries(this.local[node]!)) {
        const others =
          this.#disk.get(path)?.filter((one) => one.node !== undefined && one.node !== node) ?? [];
        if (this.touched[node]!.has(path))
          this.#disk.set(
            path,
            [{ node, text }, ...others].toSorted((a, b) => a.node! - b.node!),
          );
      }
    this.#settle();
  }

  crash(): void {
    this.local = NODES.map((node) =>
      Object.fromEntries(
        [...this.#disk].map(([path, all]) => [path, (all.find((one) => one.node === node) ?? all[0]!).text]),
      ),
    );
    for (const [path, all] of this.#disk)
      if (all.length === 1) this.#disk.set(path, [{ text: all[0]!.text }]);
    this.#settle();
  }

  #settle(): void {
    this.#settled = structuredClone(this.local);
    this.touched = NODES.map(() => new Set());
  }
}

it("restores the model's merge at the last quiet point, after any history", () => {
  let restoredFiles = 0;
  const property = fc.property(fc.array(event, { minLength: 10, maxLength: 40, size: "max" }), (events) => {
    using gang = new TestGang(NODES.length);
    const model = new Model();
    for (const [count, step] of [...events, { kind: "crash" } as const].entries()) {
      if ("path" in step) {
        const [files, own] = [model.local[step.node]!, gang.path(step.node, step.path)];
        const target = "to" in step ? step.to : step.path;
        const text = { write: `${count}!`, link: `-> ${count}`, rename: files[step.path], delete: undefined }[
          step.kind
        ];
        if (step.kind === "rename" && (text === undefined || target === step.path)) continue;
        gang.awaitTick();
        mkdirSync(dirname(gang.path(step.node, target)), { recursive: true });
        if (step.kind === "rename") renameSync(own, gang.path(step.node, target));
        else if (step.kind !== "write" || files[step.path]?.startsWith("->")) rmSync(own, { force: true });
        if (step.kind === "write") gang.write(step.node, step.path, text!);
        if (step.kind === "link") symlinkSync(String(count), own);
        delete files[step.path];
        if (text !== undefined) files[target] = text;
        model.touched[step.node]!.add(target);
      } else if (step.kind === "quiet") {
        gang.pass(3_000);
        model.quiet();
      } else if (step.kind === "pause") expect(gang.pass(50)).toBe(false);
      else if (step.kind === "new daemon") gang.restartDaemons();
      else {
        gang.restart();
        model.crash();
        expect(NODES.map((index) => gang.files(index))).toEqual(model.local);
        restoredFiles += Object.keys(model.local[0]!).length;
      }
    }
  });
  fc.assert(property, { numRuns: 60 });
  expect(restoredFiles).toBeGreaterThan(60);
});
