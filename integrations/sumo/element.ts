/**
 * Reads the attributes of an XML element in a SUMO file. Error messages include the element name.
 */

/** An XML element, with a callback that throws an error for it. */
export interface Element {
  readonly name: string;
  readonly attributes: Readonly<Record<string, string>>;
  readonly fail: (message: string) => never;
}

export const readTextAttribute = ({ name, attributes, fail }: Element, key: string): string =>
  attributes[key] ?? fail(`<${name}> is missing the attribute ${key}`);

export const readNumberAttribute = (element: Element, key: string): number => {
  const value = readTextAttribute(element, key);
  const result = value.trim() === '' ? Number.NaN : Number(value);
  return Number.isFinite(result)
    ? result
    : element.fail(`<${element.name}> has ${key}="${value}", which is not a number`);
};

/** Splits a whitespace-separated list. */
export const splitList = (list: string): string[] => list.split(/\s+/).filter(Boolean);
