/** Escapes text for the content or a quoted attribute of an XML or HTML element. */
export { escapeUTF8 as escapeXml } from 'entities/escape';
