/**
 * Checks JSON before it is parsed. A short text can be nested deeply enough to overflow the stack of
 * `JSON.stringify`, and parsed values can need twenty times the memory of their text.
 */

export const JSON_DEPTH_MAX = 500;
export const JSON_VALUES_MAX = 2_000_000;
const [QUOTE, BACKSLASH, COMMA, OPEN_ARRAY, CLOSE_ARRAY, OPEN_OBJECT, CLOSE_OBJECT] =
  Buffer.from('"\\,[]{}');

/** Returns which limit the text exceeds, if any. */
export const checkJsonSize = (bytes: Buffer): string | undefined => {
  let [depth, valueCount, isInString] = [0, 0, false];
  for (let k = 0; k < bytes.length; k += 1) {
    const byte = bytes[k];
    if (byte === QUOTE) isInString = !isInString;
    else if (isInString) k += byte === BACKSLASH ? 1 : 0;
    else if (byte === CLOSE_ARRAY || byte === CLOSE_OBJECT) depth -= 1;
    else if (byte === COMMA) valueCount += 1;
    else if (byte === OPEN_ARRAY || byte === OPEN_OBJECT) {
      depth += 1;
      valueCount += 1;
      if (depth > JSON_DEPTH_MAX) return `is nested more than ${JSON_DEPTH_MAX} levels deep`;
    }
  }
  return valueCount > JSON_VALUES_MAX ? `has more than ${JSON_VALUES_MAX} values` : undefined;
};
