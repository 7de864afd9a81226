/**
 * Parses untrusted SUMO XML files. The parser is strict, expands only the five predefined XML
 * entities, and follows no external references. It limits the nesting depth, the number of
 * attributes and the length of values.
 */
import { SAXParser } from 'sax';
import { SumoError } from './error.ts';

/** Maximum nesting depth. SUMO's own files are four levels deep. */
export const DEPTH_MAX = 64;
/** Maximum number of attributes per element. SUMO's own elements have about twenty. */
export const ATTRIBUTES_MAX = 256;
/** Maximum length of one value, such as the shape of a coastline or the lane list of a junction. */
export const VALUE_CHARACTERS_MAX = 2 * 1024 ** 2;
/** Maximum length of the text from one tag or comment to the next. It ends the search in other files. */
export const GAP_CHARACTERS_MAX = 4 * VALUE_CHARACTERS_MAX;
/** The parser's own limit is higher than ours, so that our message reports a long value. */
const PARSER_OPTIONS = { maxBufferLength: 2 * VALUE_CHARACTERS_MAX, strictEntities: true };

/** Attribute names that would corrupt the object in which the parser collects attributes. */
const FORBIDDEN_ATTRIBUTES = new Set(['__proto__', 'hasOwnProperty']);

/** A DOCTYPE that only names the root element of a SUMO file declares and references nothing. */
const BARE_DOCTYPE = /^\s*(net|additional|routes|(sumoC|c)onfiguration)\s*$/;
/** The start of the small text file that Git checks out in place of a file in Git LFS. */
const LFS_POINTER = 'version https://git-lfs.github.com/spec/';

export interface XmlHandler {
  /** Called for each opening tag. Its `fail` argument adds the line number to the error. */
  readonly open: (
    name: string,
    attributes: Readonly<Record<string, string>>,
    fail: (message: string) => never,
  ) => void;
  /** Called at each closing tag, with the text directly inside the element. */
  readonly content?: (name: string, text: string) => void;
  /** Called for each processing instruction, with its target and the text after it. */
  readonly instruction?: (target: string, body: string, fail: (message: string) => never) => void;
  /** Reports a parse error by throwing an error type that the caller chooses. Default: `SumoError`. */
  readonly fail?: (message: string) => never;
}

export interface XmlReader {
  write(text: string): void;
  /** Finishes parsing. Call this once, after the last chunk. */
  end(): void;
}

const throwSumoError = (message: string): never => {
  throw new SumoError(message);
};

/** Creates a streaming XML parser whose errors include the line number. */
export const createXmlReader = (handler: XmlHandler): XmlReader => {
  const { open, content, instruction, fail = throwSumoError } = handler;
  const parser = new SAXParser(true, PARSER_OPTIONS);
  const openElements: string[] = [];
  let isEnding = false;
  let text = '';
  const failWithLine = (message: string): never => fail(`line ${parser.line + 1}: ${message}`);
  parser.onerror = (error) => {
    const [text = ''] = error.message.split('\n');
    // The caller knows which element it misses, or whether it needs any.
    if (text === 'Empty document') return void parser.resume();
    const message = text.startsWith('Non-whitespace before first tag') ? 'not an XML file' : text;
    failWithLine(
      isEnding ? `the file is truncated inside <${openElements.at(-1) ?? 'nothing'}>` : message,
    );
  };
  parser.ondoctype = (declaration) => {
    if (!BARE_DOCTYPE.test(declaration))
      failWithLine('the file has a DOCTYPE, which SUMO files do not need; remove it');
  };
  parser.onprocessinginstruction = ({ name, body }) => instruction?.(name, body, failWithLine);
  parser.onattribute = ({ name }) => {
    if (FORBIDDEN_ATTRIBUTES.has(name))
      failWithLine(`the attribute name ${name} is not allowed in a SUMO file`);
  };
  parser.onopentag = ({ name, attributes }) => {
    if (openElements.length >= DEPTH_MAX)
      failWithLine(`<${name}> is nested more than ${DEPTH_MAX} levels deep`);
    openElements.push(name);
    text = '';
    const entries = Object.entries(attributes);
    if (entries.length > ATTRIBUTES_MAX) {
      failWithLine(`<${name}> has ${entries.length} attributes, more than ${ATTRIBUTES_MAX}`);
    }
    for (const [key, { length }] of entries) {
      if (length > VALUE_CHARACTERS_MAX) {
        failWithLine(
          `${key} of <${name}> has ${length} characters, more than ${VALUE_CHARACTERS_MAX}`,
        );
      }
    }
    open(name, attributes, failWithLine);
  };
  parser.onclosetag = () => {
    const name = openElements.pop();
    if (name !== undefined) content?.(name, text);
    text = '';
  };
  if (content) {
    const add = (chunk: string) => {
      text += chunk;
      if (text.length > VALUE_CHARACTERS_MAX) {
        failWithLine(
          `the text of <${openElements.at(-1)}> is longer than ${VALUE_CHARACTERS_MAX} characters`,
        );
      }
    };
    parser.ontext = add;
    parser.oncdata = add;
  }
  return {
    write: (text) => {
      if (parser.position === 0 && text.startsWith(LFS_POINTER))
        failWithLine('the file is a Git LFS pointer; download its content with git lfs pull');
      parser.write(text);
      // The parser updates `startTagPosition` at each `<`, but not before the first.
      if (parser.position - parser.startTagPosition > GAP_CHARACTERS_MAX) {
        failWithLine(
          `more than ${GAP_CHARACTERS_MAX} characters follow without a tag; check that this is the right file`,
        );
      }
    },
    end: () => {
      isEnding = true;
      parser.close();
    },
  };
};
