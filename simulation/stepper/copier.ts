/**
 * Copies objects as a spread does, ten times as fast. V8 makes a spread fast only where it sees few
 * shapes, and the contexts of all machines pass one place. So each shape gets a function of its own,
 * which names its fields. Pages may forbid functions made from text, so this is for Node.js alone.
 */
type Fields = Record<string, unknown>;

/** A copy of the object, or undefined if that has another shape. */
type ShapeCopy = (object: object) => Fields | undefined;

/** Further shapes are spread. */
const SHAPES_MAX = 4;
/** Making a function takes as long as so many spreads, and most objects are copied less often. */
const SPREADS_FIRST = 100;
/** Keys that mean nothing else in the text of a function. */
const PLAIN_KEY = /^[a-z]\w*$/i;

/**
 * Returns a function that copies objects of a few shapes. Copies have the `added` keys at their end,
 * without values.
 */
export const copier = (...added: readonly string[]): ((object: object) => Fields) => {
  const shapes: ShapeCopy[] = [];
  let spreads = 0;
  return (object) => {
    for (const shape of shapes) {
      const copy = shape(object);
      if (copy) return copy;
    }
    spreads += 1;
    if (typeof process === 'object' && spreads % SPREADS_FIRST === 0) {
      if (spreads <= SHAPES_MAX * SPREADS_FIRST) shapes.push(shapeCopy(object, added));
    }
    // Adding a key to a spread object is twenty times as slow (Node 20).
    const copy = (added.length > 0 ? Object.assign({}, object) : { ...object }) as Fields;
    for (const key of added) copy[key] = undefined;
    return copy;
  };
};

const never: ShapeCopy = () => undefined;

const shapeCopy = (object: object, added: readonly string[]): ShapeCopy => {
  const keys = Reflect.ownKeys(object);
  if (!keys.every((key) => typeof key === 'string' && PLAIN_KEY.test(key))) return never;
  const fields = [
    ...keys.map((key) => `${String(key)}: object.${String(key)}`),
    ...added.map((key) => `${key}: undefined`),
  ];
  const text = `return (object) => {
    let count = 0;
    for (const key in object) if (key !== keys[count++]) return;
    if (count === keys.length) return { ${fields.join()} };
  }`;
  try {
    return new Function('keys', text)(keys) as ShapeCopy;
  } catch {
    return never; // Node.js was told to make no code from text.
  }
};
