/** Recognises a JSON file by its top-level keys, without parsing it. It may have comments. */

/** Matches a string with any colon after it, a comment or a brace. */
const JSON_TOKEN = /"((?:[^"\\]|\\.)*)"?(\s*:)?|\/\/.*|\/\*[\s\S]*?(?:\*\/|$)|[{}]/g;

/** Lists the keys of the first object in a JSON text, which may be truncated. */
export const listTopLevelKeys = (text: string): string[] => {
  const keys: string[] = [];
  let depth = 0;
  for (const [token, key = '', colon] of text.matchAll(JSON_TOKEN)) {
    if (token === '{') depth += 1;
    if (token === '}') depth -= 1;
    if (token === '}' && depth === 0) break;
    if (colon !== undefined && depth === 1) keys.push(key);
  }
  return keys;
};

/** True for the top-level keys of a key file, whether it is a holder's or a shared one. */
export const indicatesKeyFile = (keys: readonly string[]): boolean =>
  keys.includes('district') && (keys.includes('root') || keys.includes('about'));
