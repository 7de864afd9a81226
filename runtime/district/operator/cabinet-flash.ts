/** Asks the lamp driver on this host to end its greens and latch to flashing. Needs no node. */
import { OperatorError } from '../../files/operator-error.ts';
import type { OperatorCommand } from './command-runner.ts';
import { DriverLink } from './driver-link.ts';

/** Allows five minutes for the minimum greens and clearances. */
const FLASH_TIMEOUT_MS = 300_000;

/** The result of `greenwave flash`, as printed with `--json`. */
export interface CabinetFlashResult {
  readonly intersection: string;
  readonly isFlashing: boolean;
  /** The reason why the signals may not be flashing. */
  readonly refused?: string;
}

export const flashAtCabinet = (
  path: string,
  intersection: string,
): OperatorCommand<DriverLink, CabinetFlashResult> => ({
  connect: new DriverLink(path, intersection).use,
  prepare: (driver) => ({
    send: async () => {
      const response = await driver.request({ type: 'lamps.latch', intersection });
      if (response.type === 'lamps.refused')
        throw new OperatorError(`the lamp driver refused: ${response.reason}`);
      driver.pollStatus();
    },
    targets: [intersection],
    limitMs: FLASH_TIMEOUT_MS,
    observe: () => {
      if (driver.status?.mode === 'latched') return { status: 'done' };
      driver.assertOpen();
      return { status: 'waiting' };
    },
    result: () =>
      driver.status?.mode === 'latched'
        ? { intersection, isFlashing: true }
        : { intersection, isFlashing: false, refused: 'the greens have not ended' },
    undo: [{ name: 'clear', operands: [intersection] }],
  }),
});
