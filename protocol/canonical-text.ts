/**
 * Serialises plain values canonically: equal values give the same text regardless of key order. The
 * model checker and the test generator use this text to compare machine states.
 */
export const canonicalText = (value: unknown): string => {
  if (typeof value === 'string') return JSON.stringify(value);
  if (value === null || typeof value !== 'object') return String(value);
  if (Array.isArray(value)) return `[${value.map(canonicalText).join()}]`;
  const fields = value as Readonly<Record<string, unknown>>;
  let text = '';
  for (const key of Object.keys(fields).sort()) {
    if (fields[key] !== undefined) text += `${key}:${canonicalText(fields[key])},`;
  }
  return `{${text}}`;
};
