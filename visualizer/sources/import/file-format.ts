/** Detects the format of a file by its content, and names the formats that cannot be opened. */
import { isUtdf } from '../../../formats/synchro/utdf/tables.ts';
import { describeWorkbook, EncodingError, InputDecoder } from '../../../protocol/input-text.ts';

export type FileFormat =
  /** Event logs have many formats, so any file that is not recognised is tried as one. */
  | { readonly kind: 'district' | 'synchro' | 'sumo' | 'journal' | 'eventLogs' }
  /** `description` says what the file is and gives the remedy, to follow the word “is”. */
  | { readonly kind: 'unsupported'; readonly description: string };

const USE_NETWORK = 'open the network (.net.xml) instead';
const USE_NETCONVERT = 'input for netconvert; open the network (.net.xml) that it builds';

const UNSUPPORTED_XML: readonly (readonly [root: RegExp, description: string])[] = [
  [/^osm$/, 'an OpenStreetMap extract; convert it with greenwave import, which needs SUMO'],
  [/^(sumo|netconvert)?configuration$/i, `a SUMO configuration; ${USE_NETWORK}`],
  [/^(routes|trips|flows)$/, `a SUMO route file; ${USE_NETWORK}`],
  [/^(additional|add|tlLogics)$/, `a SUMO additional file; ${USE_NETWORK}`],
  [/^(nodes|edges|connections|types)$/, USE_NETCONVERT],
];

/** Keys that tell a district file from an event log or a detector table in JSON. */
const DISTRICT_KEY = /"(groups|stages)"\s*:/;
const EVENT_LOG_KEY = /"[^"]{0,20}(param|channel|detector)[^"]{0,20}"\s*:/i;

export const detectFileFormat = (name: string, head: Uint8Array): FileFormat => {
  const unsupported = (description: string) => ({ kind: 'unsupported', description }) as const;
  if (/\.syn$/i.test(name)) {
    return unsupported('in Synchro’s own format; export it from Synchro as a combined UTDF file');
  }
  const workbook = describeWorkbook(head);
  if (workbook !== undefined) return unsupported(workbook);
  const text = decodeLeniently(head).trimStart();
  if (text === '') return unsupported('empty');
  if (text.startsWith('%PDF')) return unsupported('a PDF document');
  if (/^(\ufffdPNG|GIF8|\ufffd{3,4}\0.(JFIF|Exif))/s.test(text)) return unsupported('a picture');
  if (text.startsWith('<')) {
    const root = /<([A-Za-z][\w.:-]*)/.exec(text.replace(/<!--[\s\S]*?(-->|$)/g, ''))?.[1];
    if (root === 'net' || /\.net\.xml(\.gz)?$/i.test(name)) return { kind: 'sumo' };
    const [, description] = UNSUPPORTED_XML.find(([pattern]) => pattern.test(root ?? '')) ?? [];
    return description === undefined ? { kind: 'eventLogs' } : unsupported(description);
  }
  if (isJournal(text)) return { kind: 'journal' };
  if (!/^(\{|\/[/*]|```)/.test(text)) return { kind: isUtdf(text) ? 'synchro' : 'eventLogs' };
  if (DISTRICT_KEY.test(text)) return { kind: 'district' };
  if (EVENT_LOG_KEY.test(text)) return { kind: 'eventLogs' };
  return { kind: /\.(jsonl|ndjson)(\.gz)?$/i.test(name) ? 'journal' : 'district' };
};

/** Replaces invalid bytes, so that the reader of the detected format can report their line. */
const decodeLeniently = (head: Uint8Array): string => {
  try {
    return new InputDecoder().write(head);
  } catch (error) {
    if (!(error instanceof EncodingError)) throw error;
    return new TextDecoder().decode(head);
  }
};

/** A journal starts with a snapshot, or with a line that is a whole JSON object with a `kind`. */
const isJournal = (text: string): boolean => {
  if (/^\{\s*"(opening|t)"\s*:/.test(text)) return true;
  try {
    return Object.hasOwn(JSON.parse(text.split('\n', 1)[0] ?? ''), 'kind');
  } catch {
    return false;
  }
};
