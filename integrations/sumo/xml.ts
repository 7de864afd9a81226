/**
 * Reads SUMO's XML files of unknown origin. The parser is strict, expands no entities but the five
 * of XML, follows no reference to another file, and limits depth, attributes and lengths, because a
 * network may come from a stranger.
 */
import sax from 'sax';

/** SUMO's own files nest four deep. */
export const DEPTH_MAX = 64;
/** SUMO's own elements have about twenty. */
export const ATTRIBUTES_MAX = 256;
/** One value: the shape of a coast, or the list of a junction's lanes. In characters. */
export const VALUE_CHARACTERS_MAX = 2 * 1024 ** 2;
/** The parser's own limit, which its types do not list. It must not be the first to end a value. */
Object.assign(sax, { MAX_BUFFER_LENGTH: 2 * VALUE_CHARACTERS_MAX });

/** Names that would change the object in which the parser collects attributes. */
const REFUSED_NAMES = new Set(['__proto__', 'hasOwnProperty']);

export interface XmlHandler {
  /** `fail` adds the line number. */
  readonly open: (
    name: string,
    attributes: Readonly<Record<string, string>>,
    fail: (message: string) => never,
  ) => void;
  /** The text directly inside an element, when the element ends. */
  readonly content?: (name: string, text: string) => void;
  /** Throws an error of the caller's own type. */
  readonly fail: (message: string) => never;
}

export interface XmlReader {
  write(text: string): void;
  /** To be called once, after the last piece. */
  end(): void;
}

/** Reports errors with their line. */
export const xmlReader = ({ open, content, fail }: XmlHandler): XmlReader => {
  const parser = sax.parser(true);
  const inside: string[] = [];
  let isEnding = false;
  let text = '';
  const failHere = (message: string): never => fail(`line ${parser.line + 1}: ${message}`);
  parser.onerror = (error) => {
    const [text = ''] = error.message.split('\n');
    const message = text.startsWith('Non-whitespace before first tag')
      ? 'this is no XML file'
      : text;
    failHere(isEnding ? `the file is cut off, inside <${inside.at(-1) ?? 'nothing'}>` : message);
  };
  parser.ondoctype = () => failHere('it has a DOCTYPE, which no file of SUMO needs; remove it');
  parser.onattribute = ({ name }) => {
    if (REFUSED_NAMES.has(name)) failHere(`an attribute is called ${name}, which none of SUMO is`);
  };
  parser.onopentag = ({ name, attributes }) => {
    if (inside.length >= DEPTH_MAX) failHere(`<${name}> is nested deeper than ${DEPTH_MAX}`);
    inside.push(name);
    text = '';
    const entries = Object.entries(attributes as Record<string, string>);
    if (entries.length > ATTRIBUTES_MAX) {
      failHere(`<${name}> has ${entries.length} attributes, more than ${ATTRIBUTES_MAX}`);
    }
    for (const [key, { length }] of entries) {
      if (length > VALUE_CHARACTERS_MAX) {
        failHere(`${key} of <${name}> has ${length} characters, more than ${VALUE_CHARACTERS_MAX}`);
      }
    }
    open(name, attributes as Record<string, string>, failHere);
  };
  parser.onclosetag = () => {
    const name = inside.pop();
    if (name !== undefined) content?.(name, text);
    text = '';
  };
  if (content) {
    const add = (more: string) => {
      text += more;
      if (text.length > VALUE_CHARACTERS_MAX) {
        failHere(
          `the text of <${inside.at(-1)}> is longer than ${VALUE_CHARACTERS_MAX} characters`,
        );
      }
    };
    parser.ontext = add;
    parser.oncdata = add;
  }
  return {
    write: (text) => void parser.write(text),
    end: () => {
      isEnding = true;
      parser.close();
    },
  };
};
