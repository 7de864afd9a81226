/** The entry point `greenwave/synchro`: imports signal timing from Synchro's UTDF files. */

export type { ImportResult, ImportWarning } from '../formats/import/import-result.ts';
export type { DetectorLength } from '../formats/import/imported-district.ts';
export type { SynchroImportOptions } from '../formats/synchro/import/import-synchro.ts';
export { importSynchro } from '../formats/synchro/import/import-synchro.ts';
export { OperatorError } from '../runtime/files/operator-error.ts';
