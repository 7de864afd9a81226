/** The `--detection` option of the commands that run SUMO. */
import { InvalidArgumentError, Option } from 'commander';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import {
  DETECTION_MODIFIERS,
  type DetectionSpec,
  formatDetection,
  parseDetection,
} from '../../studies/drive/detection/detection-spec.ts';
import { DETECTION_LEVELS } from '../../studies/drive/simulator/detection-levels.ts';

/** Validates a value of `--detection` and returns its canonical form. */
export const parseDetectionOption = (text: string): DetectionSpec => {
  try {
    return formatDetection(parseDetection(text));
  } catch (error) {
    throw error instanceof OperatorError ? new InvalidArgumentError(`${error.message}.`) : error;
  }
};

export const detectionOption = (): Option =>
  new Option(
    '--detection <level[,modifier…]>',
    `vehicle detection available to the nodes: ${DETECTION_LEVELS.join(', ')} (existing is what the scenario’s Synchro file states); with the modifiers ` +
      `${DETECTION_MODIFIERS}; SENSORS is a number, or group, approach or lane with an optional ` +
      ':NAME (default: existing if the scenario knows the detectors, otherwise vehicles)',
  ).argParser(parseDetectionOption);
