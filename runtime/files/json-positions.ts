/** Finds places in a JSON text in one pass, without a syntax tree, which needs ten times the memory. */
import { type ParseError, visit } from 'jsonc-parser';

/** A position in a text. Lines and columns start at 1. */
export interface Position {
  readonly line: number;
  readonly column: number;
}

type Path = readonly (string | number)[];

const SYNTAX = { allowTrailingComma: true };

/** A tree of the wanted paths. */
interface Place {
  readonly children: Map<string | number, Place>;
  key?: Position;
  value?: Position;
}

/**
 * Returns the position of each path's key or list entry. For a path that the text lacks, it is the
 * position of the closest enclosing value.
 */
export const locatePaths = (text: string, paths: readonly Path[]): Position[] => {
  const root: Place = { children: new Map() };
  const trails = paths.map((path) => addPath(root, path));
  const open: { readonly place: Place; index: number | undefined }[] = [];
  let afterKey: Place | undefined = root;
  const enter = (line: number, column: number): Place | undefined => {
    const parent = open.at(-1);
    const place =
      parent?.index === undefined ? afterKey : parent.place.children.get(parent.index++);
    if (place) place.value ??= { line: line + 1, column: column + 1 };
    return place;
  };
  // A container without a wanted path is skipped, but its end is still reported.
  const begin = (index?: number) => (_: number, __: number, line: number, column: number) => {
    const place = enter(line, column);
    open.push({ place: place ?? root, index });
    return place !== undefined && place.children.size > 0;
  };
  visit(
    text,
    {
      onObjectBegin: begin(),
      onArrayBegin: begin(0),
      onObjectEnd: () => open.pop(),
      onArrayEnd: () => open.pop(),
      onLiteralValue: (_value, _offset, _length, line, column) => enter(line, column),
      onObjectProperty: (key, _offset, _length, line, column) => {
        afterKey = open.at(-1)?.place.children.get(key);
        if (afterKey) afterKey.key ??= { line: line + 1, column: column + 1 };
      },
    },
    SYNTAX,
  );
  return trails.map(
    (trail) =>
      trail.at(-1)?.key ?? trail.findLast(({ value }) => value)?.value ?? { line: 1, column: 1 },
  );
};

/** Returns the places along a path, from the root. */
const addPath = (root: Place, path: Path): Place[] => {
  let place = root;
  const below = path.map((step) => {
    const child = place.children.getOrInsertComputed(step, () => ({ children: new Map() }));
    place = child;
    return child;
  });
  return [root, ...below];
};

/** Returns the first syntax error, or undefined if there is none. */
export const findSyntaxError = (text: string): ParseError | undefined => {
  let first: ParseError | undefined;
  const onError = (error: ParseError['error'], offset: number, length: number) => {
    first = { error, offset, length };
    // The parser has no other way to stop.
    throw new SyntaxError();
  };
  try {
    visit(text, { onError }, SYNTAX);
  } catch (error) {
    if (!first) throw error;
  }
  return first;
};

export const positionAt = (text: string, offset: number): Position => {
  const lineBreak = /\r\n|\r|\n/g;
  let [line, lineStart] = [1, 0];
  while (lineBreak.test(text) && lineBreak.lastIndex <= offset) {
    line += 1;
    lineStart = lineBreak.lastIndex;
  }
  return { line, column: offset - lineStart + 1 };
};
