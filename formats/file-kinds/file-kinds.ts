/**
 * Recognises the kind of a file from its first bytes, for the command line and the web UI. It does
 * not validate the file, and it uses no file system, so that it also runs in a browser.
 */
import { decodeHead, describeWorkbook, isXml } from '../../protocol/input-text.ts';
import { indicatesKeyFile, listTopLevelKeys } from '../../protocol/json-keys.ts';
import { isVolumeFile } from '../synchro/counts/volume-file.ts';
import { isUtdf } from '../synchro/utdf/tables.ts';

/** The kinds of file, with the name that follows “FILE is” in a message. */
export const FILE_KIND_NAMES = {
  district: 'a district file',
  plan: 'a plan file',
  timing: 'a file with a cluster configuration',
  wiring: 'a wiring table',
  key: 'a key file',
  journal: 'a journal',
  synchro: 'a Synchro file',
  synchroProject: 'a Synchro project',
  counts: 'a file of traffic counts',
  scenario: 'a SUMO configuration',
  network: 'a SUMO network',
  routes: 'a SUMO route file',
  additional: 'a SUMO additional file',
  netconvertInput: 'an input file of netconvert',
  map: 'an OpenStreetMap extract',
  geojson: 'a GeoJSON map',
  eventLog: 'an event log',
  detectors: 'a detector configuration',
  workbook: 'a workbook or a zip archive',
  pdf: 'a PDF document',
  picture: 'a picture',
} as const;

export type FileKind = keyof typeof FILE_KIND_NAMES;
type Rules<Test> = readonly (readonly [Test, FileKind])[];

const SIGNATURES: Rules<RegExp> = [
  [/^%PDF/, 'pdf'],
  [/^(\x89PNG|GIF8|\xff\xd8\xff)/, 'picture'],
  [/^.{6}OSMHeader/s, 'map'],
  // Parquet.
  [/^PAR1/, 'eventLog'],
];

const XML_ROOTS: Rules<RegExp> = [
  [/^net$/, 'network'],
  [/configuration$/i, 'scenario'],
  [/^osm$/, 'map'],
  [/^(routes|trips|flows)$/, 'routes'],
  [/^(additional|add|tlLogics)$/, 'additional'],
  [/^(nodes|edges|connections|types)$/, 'netconvertInput'],
  // The log of a MAXTIME controller.
  [/^EventResponses$/, 'eventLog'],
];

/** The top-level keys that a JSON file must have. The first rule that matches applies. */
const JSON_KEYS: Rules<readonly string[]> = [
  [['name', 'intersections'], 'district'],
  [['cycleS', 'intersections'], 'plan'],
  [['channels'], 'wiring'],
  [['type', 'features'], 'geojson'],
];

/** The words that the headings of a table must contain. */
const HEADINGS: Rules<readonly RegExp[]> = [
  [[/time|date/i, /event|code/i, /param/i], 'eventLog'],
  [[/phase/i, /function|type|purpose/i, /param|channel|detector/i], 'detectors'],
];

/** The binary formats without a signature. */
const EXTENSIONS: Rules<RegExp> = [
  [/\.syn$/i, 'synchroProject'],
  [/\.datZ?$/i, 'eventLog'],
  [/\.osm\.bz2$/i, 'map'],
];

/** The first line of a module can contain the words of any table's headings. */
const SOURCE_CODE = /\.[cm]?[jt]sx?$/i;

const findKind = <Test>(rules: Rules<Test>, matches: (test: Test) => boolean) =>
  rules.find(([test]) => matches(test))?.[1];

const matchText = (rules: Rules<RegExp>, text: string) =>
  findKind(rules, (pattern) => pattern.test(text));

/**
 * Returns the kind of a file, or undefined if it is unknown.
 *
 * @param head The start of the file, after any decompression.
 */
export const recogniseFile = (name: string, head: Uint8Array): FileKind | undefined => {
  if (describeWorkbook(head) !== undefined) return 'workbook';
  if (SOURCE_CODE.test(name)) return undefined;
  return (
    matchText(SIGNATURES, String.fromCharCode(...head.subarray(0, 16))) ??
    recogniseText(decodeHead(head).trimStart()) ??
    matchText(EXTENSIONS, name)
  );
};

const recogniseText = (text: string): FileKind | undefined => {
  if (isXml(text)) {
    const root = /<([A-Za-z][\w.:-]*)/.exec(text.replace(/<!--[\s\S]*?(-->|$)/g, ''))?.[1];
    return matchText(XML_ROOTS, root ?? '');
  }
  if (/^(\{|\[\s*\{|\/[/*])/.test(text)) return recogniseJson(text);
  const table = recogniseHeadings(text.split(/[\r\n]/, 1).join());
  if (table) return table;
  // A Synchro file may also contain a table of counts.
  if (isUtdf(text)) return 'synchro';
  return isVolumeFile(text) ? 'counts' : undefined;
};

const recogniseHeadings = (headings: string): FileKind | undefined =>
  findKind(HEADINGS, (words) => words.every((word) => word.test(headings)));

const recogniseJson = (text: string): FileKind | undefined => {
  const keys = listTopLevelKeys(text);
  // A journal starts with a snapshot, or with one of its lines.
  if (keys[0] === 'opening' || keys[0] === 't' || isJournalLine(text)) return 'journal';
  if (keys.join() === 'timing') return 'timing';
  if (indicatesKeyFile(keys)) return 'key';
  const kind = findKind(JSON_KEYS, (required) => required.every((key) => keys.includes(key)));
  return kind ?? recogniseHeadings(keys.join());
};

const isJournalLine = (text: string): boolean => {
  try {
    return Object.hasOwn(JSON.parse(text.split('\n', 1).join()), 'kind');
  } catch {
    return false;
  }
};
