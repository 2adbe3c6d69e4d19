import { looksLikeCredential } from "../../model/secrets/credential-names.ts";
import { MASKED_PREFIX } from "../../model/secrets/masked-values.ts";

/** As in runtime/mask.ts, which ignores a shorter value. */
const MASKED_BYTES_MIN = 8;

type Pair = readonly [name: string, value: string];

/**
 * The further secrets by which a job's output is masked for each value of the shell alone, such as the key in
 * `Bearer ${KEY}`.
 *
 * @param secrets those that are masked anyway
 */
export function listMaskedParts(fromShell: readonly Pair[], secrets: readonly Pair[]): readonly Pair[] {
  const isMasked = ([name, value]: Pair): boolean =>
    secrets.some(
      ([other, text]) =>
        text === value && (looksLikeCredential(other, text) || !looksLikeCredential(name, value)),
    );
  return fromShell
    .filter((pair) => Buffer.byteLength(pair[1]) >= MASKED_BYTES_MIN && !isMasked(pair))
    .map(([name, value]) => [MASKED_PREFIX + name, value]);
}
