import { hash } from "node:crypto";
import { readFileSync } from "node:fs";
import { crc32 } from "node:zlib";

export const PYTHON_CLIENT = new URL("../clients/python/gpumesh.py", import.meta.url);

/** The product's version as PEP 440 writes it. */
function pythonVersion(): string {
  const { version } = JSON.parse(readFileSync(new URL("../package.json", import.meta.url), "utf8")) as {
    version: string;
  };
  return version.replace(/-.*/, ".dev0");
}

/** The name gpumesh on PyPI belongs to another product. */
export function wheelName(): string {
  return `gpumesh_client-${pythonVersion()}-py3-none-any.whl`;
}

/** The Python client in the "Binary distribution format" of packaging.python.org. */
export function buildWheel(): Buffer {
  const info = `gpumesh_client-${pythonVersion()}.dist-info`;
  const files = Object.entries({
    "gpumesh/__init__.py": readFileSync(PYTHON_CLIENT, "utf8"),
    "gpumesh/py.typed": "",
    [`${info}/METADATA`]: `Metadata-Version: 2.1\nName: gpumesh-client\nVersion: ${pythonVersion()}\nSummary: Runs jobs on a gpumesh mesh\nLicense: Apache-2.0\nRequires-Python: >=3.8\n`,
    [`${info}/WHEEL`]: "Wheel-Version: 1.0\nGenerator: gpumesh\nRoot-Is-Purelib: true\nTag: py3-none-any\n",
  });
  const record = files.map(
    ([path, text]) => `${path},sha256=${hash("sha256", text, "base64url")},${Buffer.byteLength(text)}\n`,
  );
  return zip([...files, [`${info}/RECORD`, `${record.join("")}${info}/RECORD,,\n`]]);
}

/** Without compression, and dated 1980-01-01 (PKWARE's APPNOTE, 4.3.7, 4.3.12 and 4.3.16). */
function zip(files: readonly (readonly [string, string])[]): Buffer {
  const shorts = (...numbers: number[]): Buffer => Buffer.from(Uint16Array.from(numbers).buffer);
  const longs = (...numbers: number[]): Buffer => Buffer.from(Uint32Array.from(numbers).buffer);
  let [entries, directory] = [Buffer.alloc(0), Buffer.alloc(0)];
  for (const [path, text] of files) {
    const [name, data] = [Buffer.from(path), Buffer.from(text)];
    const header = [
      shorts(20, 0, 0, 0, 33),
      longs(crc32(data), data.length, data.length),
      shorts(name.length, 0),
    ];
    directory = Buffer.concat([
      directory,
      longs(0x02014b50),
      shorts(20),
      ...header,
      shorts(0, 0, 0),
      longs(0, entries.length),
      name,
    ]);
    entries = Buffer.concat([entries, longs(0x04034b50), ...header, name, data]);
  }
  const end = [
    longs(0x06054b50),
    shorts(0, 0, files.length, files.length),
    longs(directory.length, entries.length),
    shorts(0),
  ];
  return Buffer.concat([entries, directory, ...end]);
}
