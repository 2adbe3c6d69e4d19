import { readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";

/** The samples are outside the repository. If the folder is missing, every test that needs it fails. */
const samplesDir = resolve(import.meta.dirname, "../../../../shared/data/nvidia-smi");

export function samplePath(file: string): string {
  return join(samplesDir, file);
}

export function readSample(file: string): string {
  return readFileSync(samplePath(file), "utf8");
}

/** Every file in one of the samples' folders, such as `xml/telegraf-a10g.xml`. */
export function samplesIn(folder: string): readonly { readonly file: string }[] {
  return readdirSync(samplePath(folder)).map((name) => ({ file: `${folder}/${name}` }));
}
