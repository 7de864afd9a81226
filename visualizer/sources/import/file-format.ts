/** Chooses the reader of a file by its kind, and names the kinds that cannot be opened. */
import {
  FILE_KIND_NAMES,
  type FileKind,
  recogniseFile,
} from '../../../formats/file-kinds/file-kinds.ts';
import { decodeHead, describeWorkbook } from '../../../protocol/input-text.ts';

export interface FileFormat {
  /** Event logs have many formats, so any file that is not recognised is tried as one. */
  readonly kind: 'district' | 'synchro' | 'sumo' | 'journal' | 'eventLogs' | 'unsupported';
  /**
   * Says what the file is and gives the remedy, to follow the word “is”. For a file that is only
   * tried as an event log, it applies if that fails.
   */
  readonly description?: string;
}

const USE_NETWORK = 'open the network (.net.xml) instead';

const REMEDIES: Partial<Record<FileKind, string>> = {
  synchroProject: 'export it from Synchro as a combined UTDF file',
  map: 'convert it with greenwave import, which needs SUMO',
  scenario: USE_NETWORK,
  routes: USE_NETWORK,
  additional: USE_NETWORK,
  netconvertInput: 'open the network (.net.xml) that it builds',
};

/** Keys that tell a damaged district file from an event log or a detector table in JSON. */
const DISTRICT_KEY = /"(groups|stages)"\s*:/;
const EVENT_LOG_KEY = /"[^"]{0,20}(param|channel|detector)[^"]{0,20}"\s*:/i;

/** A table with times is probably an event log, whose reader can say what is wrong with it. */
const TIME_OF_DAY_ROW = /\d:\d\d:\d\d[^\n]{0,40}[,;\t]\s*"?\d/;

const unsupported = (description: string): FileFormat => ({ kind: 'unsupported', description });

export const detectFileFormat = (name: string, head: Uint8Array): FileFormat => {
  const kind = recogniseFile(name, head);
  switch (kind) {
    case 'district':
    case 'synchro':
    case 'journal':
      return { kind };
    case 'network':
      return { kind: 'sumo' };
    // An event log with unusual headings can resemble counts.
    case 'counts':
      return {
        kind: 'eventLogs',
        description: `${FILE_KIND_NAMES.counts}, which has no signals; open the Synchro file (UTDF) of its streets instead`,
      };
    case 'eventLog':
    case 'detectors':
      return { kind: 'eventLogs' };
    case 'workbook':
      return unsupported(describeWorkbook(head) ?? FILE_KIND_NAMES.workbook);
    case undefined:
      return chooseReader(name, decodeHead(head).trimStart());
    default:
      return unsupported([FILE_KIND_NAMES[kind], REMEDIES[kind] ?? []].flat().join('; '));
  }
};

/** Chooses the reader that can best say what is wrong with a file of no known kind. */
const chooseReader = (name: string, text: string): FileFormat => {
  if (text === '') return unsupported('empty');
  if (/\.net\.xml(\.gz)?$/i.test(name)) return { kind: 'sumo' };
  if (!/^(\{|\/[/*]|```)/.test(text)) {
    if (TIME_OF_DAY_ROW.test(text)) return { kind: 'eventLogs' };
    const what = text.includes('\0') ? 'a binary file' : 'a text file';
    return { kind: 'eventLogs', description: `${what} of no known kind` };
  }
  if (DISTRICT_KEY.test(text)) return { kind: 'district' };
  if (EVENT_LOG_KEY.test(text)) return { kind: 'eventLogs' };
  return { kind: /\.(jsonl|ndjson)(\.gz)?$/i.test(name) ? 'journal' : 'district' };
};
