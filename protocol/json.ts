/** Reads values that come from outside the program, and whose shape is therefore unknown. */

/** Returns undefined if the text is not JSON. */
export const tryParseJson = (text: string): unknown => {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
};

/** Returns undefined if the text is not JSON, or if its value is invalid. Never throws. */
export const parseValidJson = <T>(
  text: string,
  isValid: (value: unknown) => value is T,
): T | undefined => {
  try {
    const value: unknown = JSON.parse(text);
    return isValid(value) ? value : undefined;
  } catch {
    return undefined;
  }
};

/** True for an object that is neither null nor an array. */
export const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
