/** Tracks the SPaT state of each signal group from the lamp driver's reports. */
import { isGreen, type Lamp, type Lamps } from '../../protocol/cabinet/lamp.ts';
import { PHASE_STATE } from './spat-encoding.ts';

export interface ShownState {
  /** Flashing green is recorded as the green that it ends, if that green was seen. */
  readonly lamp: Lamp;
  readonly eventState: number;
  /** On the host's monotonic clock. Undefined if the state began before the first report. */
  readonly sinceMs: number | undefined;
  /** True if the state before it was observed and was a green. */
  readonly followsGreen?: boolean;
}

export type ShownStates = ReadonlyMap<string, ShownState>;

/** A green or amber of unknown type counts as permissive, which promises less. */
const EVENT_STATES: Readonly<Record<Lamp, number>> = {
  dark: PHASE_STATE.dark,
  flashingRed: PHASE_STATE.stopThenProceed,
  red: PHASE_STATE.stopAndRemain,
  redAmber: PHASE_STATE.preMovement,
  greenPermissive: PHASE_STATE.permissiveMovementAllowed,
  flashingGreen: PHASE_STATE.permissiveMovementAllowed,
  green: PHASE_STATE.protectedMovementAllowed,
  amber: PHASE_STATE.permissiveClearance,
  flashingAmber: PHASE_STATE.cautionConflictingTraffic,
};

/** Returns the states after a report. A state that continues keeps its object. */
export const applyLamps = (before: ShownStates, lamps: Lamps, atMs: number): ShownStates =>
  new Map(
    Object.entries(lamps).map(([group, lamp]) => {
      const previous = before.get(group);
      const wasGreen = previous?.lamp === 'green' || previous?.lamp === 'greenPermissive';
      if (previous && (previous.lamp === lamp || (wasGreen && lamp === 'flashingGreen'))) {
        return [group, previous];
      }
      const followsGreen = isGreen(previous?.lamp);
      const isProtectedAmber = lamp === 'amber' && previous?.lamp === 'green';
      const eventState = isProtectedAmber ? PHASE_STATE.protectedClearance : EVENT_STATES[lamp];
      return [group, { lamp, eventState, sinceMs: previous && atMs, followsGreen }];
    }),
  );
