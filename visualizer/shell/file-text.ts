/** Texts about the user's files that several parts of the page show. */
import { formatCount } from '../../formats/event-log/message-text.ts';
import type { OpenedDistrict } from '../sources/import/import-messages.ts';

export const ACCEPTED_FILES =
  'a district file, a Synchro file (UTDF), a SUMO network, a journal or controller event logs';

const FORMAT_NAMES = { district: 'District file', synchro: 'Synchro file', sumo: 'SUMO network' };

export const describeDistrict = ({ format, intersectionCount }: OpenedDistrict): string =>
  `${FORMAT_NAMES[format]} with ${formatCount(intersectionCount, 'intersection')}`;
