/** The `--detection` option of the commands that run SUMO. */
import { InvalidArgumentError, type Option } from 'commander';
import { SENSING } from '../../protocol/cabinet/sensor-readings.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import {
  DETECTION_MODIFIERS,
  type DetectionSpec,
  formatDetection,
  parseDetection,
} from '../../studies/drive/detection/detection-spec.ts';
import { RenamedOption } from './renamed-option.ts';

/** Validates a value of `--detection` and returns its canonical form. */
export const parseSense = (text: string): DetectionSpec => {
  try {
    return formatDetection(parseDetection(text));
  } catch (error) {
    throw error instanceof OperatorError ? new InvalidArgumentError(`${error.message}.`) : error;
  }
};

export const senseOption = (): Option =>
  new RenamedOption(
    '--detection <level[,modifier…]>',
    `vehicle detection available to the nodes: ${SENSING.join(', ')}; with the modifiers ` +
      `${DETECTION_MODIFIERS}; SENSORS is a number, or group, approach or lane with an optional ` +
      ':NAME',
  ).argParser(parseSense);
