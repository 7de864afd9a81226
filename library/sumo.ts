/** The entry point `greenwave/sumo`: imports SUMO networks and runs SUMO scenarios. */

export type { ImportResult, ImportWarning } from '../formats/import/import-result.ts';
export type { SumoImportOptions } from '../formats/sumo/import/import-sumo.ts';
export { importSumo } from '../formats/sumo/import/import-sumo.ts';
export { OperatorError } from '../runtime/files/operator-error.ts';
export type { DetectionNote } from '../studies/drive/detection/detection-notes.ts';
export type { DriveOptions, DriveProgress } from '../studies/drive/drive-options.ts';
export type { DriveResult } from '../studies/drive/drive-scenario.ts';
export { driveScenario } from '../studies/drive/drive-scenario.ts';
export type {
  ApproachDelay,
  EndToEnd,
  IntersectionDelay,
  MovementDelay,
} from '../studies/drive/summary/output-figures.ts';
export type { ClassDelay, VehicleAccount } from '../studies/drive/summary/run-figures.ts';
export type {
  ControllerLayout,
  ControllerStep,
  CreateController,
} from '../studies/external-controller/controller-protocol.ts';
