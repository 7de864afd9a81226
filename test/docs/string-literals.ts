/** Extracts string literals from source code. Template interpolations are replaced with "…". */

/**
 * Returns the source text of a call's argument list. `start` is the offset of the first argument.
 */
export const argumentsAt = (code: string, start: number): string => {
  let depth = 1;
  let at = start;
  while (at < code.length && depth > 0) {
    const char = code[at] as string;
    if (char === '`' || char === "'") at = findClosingQuote(code, at);
    else if (char === '(') depth += 1;
    else if (char === ')') depth -= 1;
    at += 1;
  }
  return code.slice(start, at - 1);
};

/**
 * Returns all string literals in `code`. Literals concatenated with `+` are returned as one string.
 */
export const stringLiteralsIn = (code: string): string[] => {
  const texts: string[] = [];
  let isJoined = false;
  for (let at = 0; at < code.length; at += 1) {
    const char = code[at] as string;
    if (char === '`' || char === "'") {
      const end = findClosingQuote(code, at);
      const text = maskInterpolations(code.slice(at + 1, end));
      if (isJoined && texts.length > 0) texts.push(`${texts.pop()}${text}`);
      else texts.push(text);
      isJoined = false;
      at = end;
    } else if (char === '+') isJoined = true;
    else if (!/\s/.test(char)) isJoined = false;
  }
  return texts;
};

/** Returns the offset of the closing quote of the string literal that opens at `start`. */
const findClosingQuote = (code: string, start: number): number => {
  const quote = code[start];
  for (let at = start + 1; at < code.length; at += 1) {
    if (code[at] === '\\') at += 1;
    else if (code[at] === quote) return at;
    else if (quote === '`' && code.startsWith('${', at)) at = findClosingBrace(code, at + 2);
  }
  return code.length;
};

/**
 * Returns the offset of the closing brace of the interpolation whose expression begins at `start`.
 */
const findClosingBrace = (code: string, start: number): number => {
  let depth = 1;
  for (let at = start; at < code.length; at += 1) {
    const char = code[at] as string;
    if (char === '`' || char === "'") at = findClosingQuote(code, at);
    else if (char === '{') depth += 1;
    else if (char === '}') depth -= 1;
    if (depth === 0) return at;
  }
  return code.length;
};

const maskInterpolations = (text: string): string => {
  let out = '';
  for (let at = 0; at < text.length; at += 1) {
    if (text.startsWith('${', at)) {
      out += '…';
      at = findClosingBrace(text, at + 2);
    } else if (text[at] === '\\') {
      at += 1;
      out += text[at];
    } else out += text[at];
  }
  return out;
};
