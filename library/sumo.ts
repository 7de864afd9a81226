/** The entry point `greenwave/sumo`: imports SUMO networks and runs SUMO scenarios. */
export { OperatorError } from '../../runtime/files/operator-error.ts';
export type { ImportResult, ImportWarning } from '../../runtime/import/import-result.ts';
export type {
  ControllerLayout,
  ControllerStep,
  CreateController,
} from '../external-controller/controller-protocol.ts';
export type { DriveOptions, DriveProgress } from './drive/drive-options.ts';
export type { DriveResult } from './drive/drive-scenario.ts';
export { driveScenario } from './drive/drive-scenario.ts';
export type { SumoImportOptions } from './import/import-sumo.ts';
export { importSumo } from './import/import-sumo.ts';
export type { ApproachDelay, EndToEnd, IntersectionDelay } from './summary/output-figures.ts';
export type { ClassDelay, VehicleAccount } from './summary/run-figures.ts';
