/** Reads the attributes of an element in a file of SUMO. Errors name the element. */

/** An element, and how to report that it is wrong. */
export interface Element {
  readonly name: string;
  readonly attributes: Readonly<Record<string, string>>;
  readonly fail: (message: string) => never;
}

export const text = ({ name, attributes, fail }: Element, key: string): string =>
  attributes[key] ?? fail(`<${name}> lacks ${key}`);

export const number = (element: Element, key: string): number => {
  const value = text(element, key);
  const result = value.trim() === '' ? Number.NaN : Number(value);
  return Number.isFinite(result)
    ? result
    : element.fail(`<${element.name}> has ${key}="${value}", which is no number`);
};

/** A list parted by blanks. */
export const words = (list: string): string[] => list.split(/\s+/).filter(Boolean);
