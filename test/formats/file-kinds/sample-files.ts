/** The start of one file of each kind, with its usual name. */
import { readFileSync } from 'node:fs';
import type { FileKind } from '../../../formats/file-kinds/file-kinds.ts';

const read = (path: string): string => readFileSync(path, 'latin1');

/** The content has one character for each byte. */
export const SAMPLE_FILES: Readonly<Record<FileKind, readonly [name: string, content: string]>> = {
  district: ['town.json', read('districts/arterial.json')],
  plan: ['rush.json', '{"id": "rush", "cycleS": 90, "intersections": []}'],
  timing: ['calmer.json', '{"timing": {"announceMs": 6000}}'],
  wiring: ['wiring.json', read('examples/inputs/wiring.json')],
  key: ['admin.key', '{"district": "town", "root": "", "private": "", "records": []}'],
  journal: ['journal.ndjson', '{"kind":"process","node":"n1","t":0}\n'],
  synchro: ['street.csv', read('examples/corridor/UTDF.csv')],
  synchroProject: ['street.syn', '\x01\x02'],
  counts: ['counts.csv', read('examples/corridor/counts.csv')],
  scenario: ['town.sumocfg', '<!-- <net> -->\n<configuration/>'],
  network: ['town.net.xml', '<?xml version="1.0"?>\n<net version="1.9">'],
  routes: ['town.rou.xml', '<routes/>'],
  additional: ['town.add.xml', '<additional/>'],
  netconvertInput: ['town.edg.xml', '<edges/>'],
  map: ['town.osm', '<osm version="0.6"/>'],
  geojson: ['town.geojson', '{"type": "FeatureCollection", "features": []}'],
  eventLog: ['log.csv', read('examples/event-log/main-street.csv')],
  detectors: ['detectors.csv', read('examples/event-log/detectors.csv')],
  workbook: ['street.xlsx', 'PK\x03\x04'],
  pdf: ['sheet.pdf', '%PDF-1.7'],
  picture: ['sheet.png', '\x89PNG\r\n'],
};
