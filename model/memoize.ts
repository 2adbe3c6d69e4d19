/** Computes once for each record. Each cycle asks about the same records, which never change. */
export function memoize<Key extends object, Value>(compute: (record: Key) => Value): (record: Key) => Value {
  const known = new WeakMap<Key, Value>();
  return (record) => {
    let value = known.get(record);
    if (value !== undefined) return value;
    value = compute(record);
    known.set(record, value);
    return value;
  };
}
