/** Operations on objects that the standard library lacks. */

/** Like `Omit`, but keeps the members of a union apart. */
type Without<Value, Key extends PropertyKey> = Value extends unknown ? Omit<Value, Key> : never;

/** Returns a copy of an object without the given properties. The others keep their order. */
export const omit = <Value extends object, Key extends keyof Value>(
  value: Value,
  keys: readonly Key[],
): Without<Value, Key> => {
  const copy: Partial<Value> = { ...value };
  for (const key of keys) delete copy[key];
  return copy as Without<Value, Key>;
};
