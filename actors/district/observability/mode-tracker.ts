/** Tracks the control mode that a node reports, in its status and in its journal. */
import type { Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { BusEvent } from '../../../protocol/district/events/event.ts';
import { INITIAL_REPORT, type ModeReport } from '../../../protocol/district/status/control-mode.ts';
import { qualifyMode } from '../../../protocol/district/status/shown-mode.ts';

export class ModeTracker {
  #control = INITIAL_REPORT;
  #lamps: Lamps | undefined;

  get report(): ModeReport {
    return qualifyMode(this.#control, this.#lamps);
  }

  /** Returns true if the event calls for a new report. */
  onEvent(event: BusEvent): boolean {
    if (event.type === 'mode.changed') {
      const { mode, reason } = event;
      this.#control = { mode, ...(reason !== undefined && { reason }) };
      return true;
    }
    if (event.type !== 'lamps.shown' && event.type !== 'lamps.lost') return false;
    const before = this.report;
    this.#lamps = event.type === 'lamps.shown' ? event.lamps : {};
    const { mode, reason } = this.report;
    return mode !== before.mode || reason !== before.reason;
  }
}
