/** Lets a user operate the switches of a virtual cabinet with lines of text. */
import type { VirtualController } from './controller.ts';

export const CONSOLE_HELP =
  '`flash on`, `manual on`, `preempt 1 on`, `fail 3 on`, or the same with `off`';

/** Executes one line. Returns an error message if the line is invalid. */
export const executeLine = (controller: VirtualController, line: string): string | undefined => {
  const [, name, digits, state] =
    /^\s*([a-z]+)\s+(?:(\d+)\s+)?(on|off)\s*$/.exec(line.toLowerCase()) ?? [];
  const [number, isOn] = [Number(digits), state === 'on'];
  const { preempts, vehicleDetectors } = controller.database;
  if (name === 'flash') controller.setFlash(isOn);
  else if (name === 'manual') controller.setManualControl(isOn);
  else if (name === 'preempt') {
    if (!preempts[number - 1]) return `the preempt must be a number from 1 to ${preempts.length}`;
    controller.setPreemptInput(number, isOn);
  } else if (name === 'fail') {
    const { length } = vehicleDetectors;
    if (!vehicleDetectors[number - 1]) return `the detector must be a number from 1 to ${length}`;
    controller.setDetectorFailure(number, isOn);
  } else if (line.trim() !== '') return `unknown command; type ${CONSOLE_HELP}`;
  return undefined;
};
