/** The entry point `greenwave/event-log`: reads event logs and computes performance measures. */

export type {
  ControllerEvent,
  EventLogOptions,
} from '../formats/event-log/files/read-event-logs.ts';
export { readEventLogs } from '../formats/event-log/files/read-event-logs.ts';
export { OperatorError } from '../runtime/files/operator-error.ts';
export type {
  MeasureOptions,
  MeasureResult,
  MeasureRow,
} from '../studies/measures/compute-measures.ts';
export { computeMeasures } from '../studies/measures/compute-measures.ts';
export type {
  MeasureInfo,
  MeasureName,
  Value as MeasureValue,
} from '../studies/measures/measure.ts';
