/** Formats the flat XML files that SUMO and netconvert read. */
import { escapeXml } from '../../runtime/xml-text.ts';

type Attributes = Readonly<Record<string, string | number | undefined>>;

/** Omits undefined attributes, and the control characters that XML forbids. */
export const formatElement = (name: string, attributes: Attributes): string => {
  const pairs = Object.entries(attributes).flatMap(([key, value]) => {
    const text = typeof value === 'number' ? `${+value.toFixed(2)}` : value;
    return text === undefined ? [] : `${key}="${escapeXml(text.replace(/\p{Cc}/gu, ' '))}"`;
  });
  return `<${name} ${pairs.join(' ')}/>`;
};

export const formatDocument = (root: string, elements: readonly string[]): string =>
  `<${root}>\n${elements.map((element) => `  ${element}\n`).join('')}</${root}>\n`;
