/** Formats the flat XML files that SUMO and netconvert read. */
import { escapeXml } from '../../runtime/xml-text.ts';

type Attributes = Readonly<Record<string, string | number | undefined>>;

/** Omits the control characters that XML forbids. */
const formatValue = (value: string | number): string =>
  typeof value === 'number' ? `${+value.toFixed(2)}` : escapeXml(value.replace(/\p{Cc}/gu, ' '));

/** Omits undefined attributes. */
export const formatElement = (name: string, attributes: Attributes): string => {
  const pairs = Object.entries(attributes)
    .filter(([, value]) => value !== undefined)
    .map(([key, value = '']) => `${key}="${formatValue(value)}"`);
  return `<${name} ${pairs.join(' ')}/>`;
};

export const formatDocument = (root: string, elements: readonly string[]): string =>
  `<${root}>\n${elements.map((element) => `  ${element}\n`).join('')}</${root}>\n`;
