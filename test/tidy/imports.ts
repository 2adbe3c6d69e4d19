import { posix } from "node:path";
import { layerOf, layers, type Layer } from "./layers.ts";
import { isTestCode, lineAt, type Complaint, type SourceFile } from "./source-file.ts";
import { moduleUses, parseModule, type ModuleUse } from "./syntax.ts";

/** Every import of `file` that its layer may not make. Also complains if the file is in no layer. */
export function importComplaints(file: SourceFile, table: readonly Layer[] = layers): readonly Complaint[] {
  const layer = layerOf(file.path, table);
  if (!layer) {
    return [
      {
        path: file.path,
        what: "stands in no layer",
        remedy:
          "Move it into the layer it belongs to, or add its layer to test/tidy/layers.ts and ARCHITECTURE.md",
      },
    ];
  }
  return moduleUses(parseModule(file.path, file.text)).flatMap((use) => {
    const fault = faultOf(file.path, layer, use, table);
    return fault ? [{ path: file.path, line: lineAt(file.text, use.offset), ...fault }] : [];
  });
}

function faultOf(
  from: string,
  layer: Layer,
  { specifier }: ModuleUse,
  table: readonly Layer[],
): Pick<Complaint, "what" | "remedy"> | undefined {
  if (specifier === undefined) {
    if (layer.name === "test") return undefined;
    return {
      what: "import() of a computed name",
      remedy: "Name the module in a string, so that the import rules can see it",
    };
  }
  if (!specifier.startsWith(".")) return undefined;
  const target = posix.join(posix.dirname(from), specifier);
  if (isTestCode(target) && !isTestCode(from) && !layer.mayImport.includes("test")) {
    return {
      what: `${from} is no test, but imports ${target}`,
      remedy: "Move what both need into a file of its own, or rename the importer to x.fixture.ts",
    };
  }
  const targetLayer = layerOf(target, table);
  if (targetLayer?.name === layer.name) return undefined;
  if (targetLayer && layer.mayImport.includes(targetLayer.name)) return undefined;
  if (targetLayer && isTestCode(from) && layer.testsMayImport?.includes(targetLayer.name)) return undefined;
  const allowed = layer.mayImport.length === 0 ? "no other layer" : `only ${layer.mayImport.join(", ")}`;
  return {
    what: `${layer.name} may not import ${target} (${targetLayer ? `layer ${targetLayer.name}` : "in no layer"})`,
    remedy: `It may import ${allowed}; pass the value in from a layer that may know both, or move the code`,
  };
}
