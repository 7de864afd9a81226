/**
 * Reads the attributes of an XML element in a SUMO file. Error messages include the element name.
 */
import { parseSumoTime } from './time.ts';

/** An XML element, with a callback that throws an error for it. */
export interface Element {
  readonly name: string;
  readonly attributes: Readonly<Record<string, string>>;
  readonly fail: (message: string) => never;
}

export const readTextAttribute = ({ name, attributes, fail }: Element, key: string): string =>
  attributes[key] ?? fail(`<${name}> is missing the attribute ${key}`);

/** Reads a number, or a time in any format that SUMO accepts, such as `0:00:42`. */
export const readNumberAttribute = (element: Element, key: string): number => {
  const value = readTextAttribute(element, key);
  const result = parseSumoTime(value);
  return Number.isFinite(result)
    ? result
    : element.fail(`<${element.name}> has ${key}="${value}", which is not a number`);
};

/** Splits a whitespace-separated list. */
export const splitList = (list: string): string[] => list.split(/\s+/).filter(Boolean);
