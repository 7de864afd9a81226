/** Runs the sender's logic for one intersection in virtual time, and judges its messages. */
import { createForecastCache } from '../../../actors/district/observability/forecast-cache.ts';
import type { StateOf } from '../../../actors/district/observability/node-forecast.ts';
import { applyLamps, type ShownStates } from '../../../gateways/spat/shown-lamps.ts';
import { SpatBuilder } from '../../../gateways/spat/spat-builder.ts';
import type { Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { SpatJudge } from '../../../tools/bench/spat/spat-judge.ts';

/** Every run crosses the change of the hour, and of the year, after two minutes. */
export const START_UTC_MS = Date.UTC(2026, 11, 31, 23, 58);

interface SimulatedNode {
  readonly stateOf: StateOf;
  readonly now: () => number;
}

export const createSimulatedSender = (
  intersection: Intersection,
  nodes: readonly SimulatedNode[],
  hostNow: () => number,
) => {
  const { groups } = intersection;
  const signalGroups = new Map(groups.map(({ id }, k) => [id, k + 1]));
  const identity = { intersection, region: undefined, id: 1, revision: 0, signalGroups };
  const builder = new SpatBuilder(identity, 'etsi');
  const onError = (error: unknown) => {
    throw error;
  };
  const caches = nodes.map((node) =>
    createForecastCache({ ...node, hostNow, processorMs: () => 0, onError }),
  );
  const judge = new SpatJudge();
  let states: ShownStates = new Map();
  let lines = caches.map((cache) => cache());
  return {
    judge,
    show: (atMs: number, lamps: Lamps) => {
      states = applyLamps(states, lamps, atMs);
      judge.show(START_UTC_MS + atMs, lamps);
    },
    /** Sends one message. Its forecasts are those of the previous call, as on a slow host. */
    send: (mustKnow: (group: Intersection['groups'][number]) => boolean) => {
      const nowMs = hostNow();
      const utcMs = START_UTC_MS + nowMs;
      const driver = { states, isOrdered: false, confirmedMs: nowMs };
      const { spat } = builder.build({ nowMs, utcMs, driver, lines, isLocal: () => true });
      lines = caches.map((cache) => cache());
      for (const { signalGroup, eventState, timing } of spat.states) {
        const group = groups[signalGroup - 1];
        if (!group) throw new Error(`unknown signal group ${signalGroup}`);
        const { minEndTime, maxEndTime } = timing;
        const movement = { group: group.id, eventState, minEndTime, maxEndTime };
        judge.receive(utcMs, movement, { mustKnow: mustKnow(group) });
      }
    },
  };
};
