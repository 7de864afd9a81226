/** The entry point `greenwave/event-log`: reads event logs and computes performance measures. */
export { OperatorError } from '../../runtime/files/operator-error.ts';
export type { ControllerEvent, EventLogOptions } from './files/read-event-logs.ts';
export { readEventLogs } from './files/read-event-logs.ts';
export type { MeasureOptions, MeasureResult, MeasureRow } from './measures/compute-measures.ts';
export { computeMeasures } from './measures/compute-measures.ts';
export type { MeasureInfo, MeasureName, Value as MeasureValue } from './measures/measure.ts';
