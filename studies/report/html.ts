/**
 * Builds HTML in which text is escaped by default. Only the `html` template and `trusted` create
 * markup, so a name from a file cannot become an element or an attribute.
 */
import { escapeXml } from '../../runtime/xml-text.ts';

export interface Markup {
  readonly markup: string;
}

export type Content = Markup | string | number | false | undefined | readonly Content[];

/** Wraps markup that is already escaped. */
export const trusted = (markup: string): Markup => ({ markup });

const render = (content: Content): string => {
  if (content === false || content === undefined) return '';
  if (typeof content !== 'object') return escapeXml(`${content}`);
  return 'markup' in content ? content.markup : content.map(render).join('');
};

/** A template tag. Attribute values must be in double quotes. */
export const html = (parts: TemplateStringsArray, ...values: readonly Content[]): Markup =>
  trusted(parts.map((part, k) => part + render(values[k])).join(''));

/** Renders a table row whose first cell is its heading. */
export const row = ([heading, ...cells]: readonly Content[], className = ''): Markup =>
  html`<tr class="${className}"><th scope="row">${heading}</th>${cells.map((cell) => html`<td>${cell}</td>`)}</tr>\n`;

export const table = (headings: readonly string[], rows: readonly Markup[]): Markup =>
  html`<table><thead><tr>${headings.map((text) => html`<th scope="col">${text}</th>`)}</tr></thead>
<tbody>${rows}</tbody></table>\n`;
