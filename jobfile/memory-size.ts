const PATTERN = /^(\d{1,18}(?:\.\d+)?)\s?(?:([kmgtp])i?)?b?$/i;

/**
 * Bytes of `64GB`, `64 GiB`, `64gb` or `64g`, which all mean the same, as Docker reads the memory of a container
 * (`RAMInBytes` in docker/go-units). A number alone is bytes. Null for any other text.
 */
export function sizeBytes(text: string): number | null {
  const [, amount, unit = ""] = PATTERN.exec(text.trim()) ?? [];
  return amount === undefined
    ? null
    : Math.floor(Number(amount) * 1_024 ** " kmgtp".indexOf(unit.toLowerCase() || " "));
}

/** Whole MiB of such a text; null below 1 MiB. Null also without a unit, because other tools read the number as MiB. */
export function memoryMiB(text: string): number | null {
  const size = Math.floor((sizeBytes(text) ?? 0) / 1_048_576);
  return size >= 1 && /[a-z]/i.test(text) ? size : null;
}
