/** The entry point `greenwave/synchro`: imports signal timing from Synchro's UTDF files. */
export { OperatorError } from '../../runtime/files/operator-error.ts';
export type { ImportResult, ImportWarning } from '../../runtime/import/import-result.ts';
export type { SynchroImportOptions } from './import/import-synchro.ts';
export { importSynchro } from './import/import-synchro.ts';
