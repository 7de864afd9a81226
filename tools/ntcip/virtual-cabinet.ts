/**
 * Runs the supervisor of `greenwave ntcip` against the virtual controller in virtual time. A
 * simulated link replaces SNMP, and the traffic estimate runs without the rest of a node.
 */
import { setImmediate as yieldToPromises } from 'node:timers/promises';
import { createActor } from 'xstate';
import type { CabinetEvent } from '../../formats/event-log/recording/cabinet-event.ts';
import { readConfiguration } from '../../gateways/ntcip/controller/configuration.ts';
import { ObjectReader } from '../../gateways/ntcip/controller/object-reader.ts';
import type { Assignment, Failure, Session } from '../../gateways/ntcip/controller/session.ts';
import { buildTimingDistrict } from '../../gateways/ntcip/monitoring/timing-district.ts';
import type { SteeringOptions } from '../../gateways/ntcip/steering/steering-loop.ts';
import { type Supervisor, startSupervisor } from '../../gateways/ntcip/supervisor.ts';
import type { VirtualController } from '../../gateways/ntcip/virtual-controller/controller.ts';
import type { Lamps } from '../../protocol/cabinet/lamp.ts';
import type { NumberedIntersection } from '../../protocol/district/district.ts';
import { createRandom } from '../../simulation/district/random.ts';
import { VirtualClock } from '../../simulation/district/virtual-clock.ts';
import { compiledNodeMachines } from '../../xstate-tools/compiler/compiled-copies.ts';

const STEP_MS = 100;
const TIMEOUT_MS = 500;

/** The behaviour of the link and the agent. Changes take effect with the next request. */
export interface Link {
  /** The time that a datagram takes in each direction. */
  delayMs: number;
  /** The probability that a datagram is lost, in each direction. */
  lossRate: number;
  maxVarbinds: number;
  /** The time that the agent needs for a request. It handles one after another. */
  serviceMs?: number;
  /** Objects whose OIDs match are missing, and fail a whole request as in SNMP version 1. */
  missing?: RegExp;
  isReadOnly?: boolean;
}

export interface CabinetOptions {
  readonly controller: VirtualController;
  /** Advances the traffic and the controller by 0.1 s. */
  readonly step: () => void | Promise<void>;
  readonly intersection: NumberedIntersection;
  readonly steering?: Partial<Pick<SteeringOptions, 'holdMaxS' | 'machine'>>;
  readonly link?: Partial<Link>;
  readonly seed?: number;
}

/** Returns the intersection that `--read-timing` describes for a controller. */
export const describeController = async (controller: VirtualController) => {
  const reader = new ObjectReader({ get: async (oids) => oids.map((oid) => controller.get(oid)) });
  const configuration = await readConfiguration(reader);
  const { file, problems } = buildTimingDistrict(configuration, 'x1');
  const [intersection] = file.intersections;
  if (!intersection) throw new Error('the district has no intersection');
  return { configuration, file, problems, intersection };
};

export class VirtualCabinet {
  readonly clock = new VirtualClock();
  readonly link: Link;
  readonly supervisor: Supervisor;
  readonly events: CabinetEvent[] = [];
  /** The writes that reached the controller. */
  readonly writes: { readonly atMs: number; readonly assignments: readonly Assignment[] }[] = [];
  /** Each control mode, such as `adaptive` or `suspended flash`. */
  readonly modes: { readonly atMs: number; readonly mode: string }[] = [];
  readonly alarms = new Map<string, string>();
  lamps: Lamps = {};
  readonly warnings: string[] = [];
  rate: number | undefined;
  /** The work of an agent with a `serviceMs`. */
  readonly agent = { busyMs: 0, busyUntilMs: 0, longestWaitMs: 0 };
  readonly #options: CabinetOptions;
  readonly #random: ReturnType<typeof createRandom>;

  constructor(options: CabinetOptions) {
    const { intersection, steering, link, seed = 1 } = options;
    const { clock } = this;
    this.#options = options;
    this.#random = createRandom(seed, 'link');
    this.link = { delayMs: 0, lossRate: 0, maxVarbinds: Number.POSITIVE_INFINITY, ...link };
    const input = { id: 'n1', intersection, links: [] };
    const arrivals = createActor(compiledNodeMachines().arrivals, { clock, input });
    arrivals.on('arrivals.expected', (expected) => this.supervisor.update({ expected }));
    arrivals.on('arrivals.lost', () => this.supervisor.update({ expected: null }));
    arrivals.start();
    this.supervisor = startSupervisor({
      session: this.#createSession(),
      intersection,
      clock,
      listener: {
        onEvents: (events) => void this.events.push(...events),
        onLamps: (lamps) => {
          this.lamps = lamps;
          arrivals.send({ type: 'lamps.shown', lamps, at: clock.now() });
        },
        onAlarm: (alarm, about, reason) => {
          if (reason === undefined) this.alarms.delete(`${alarm} ${about}`);
          else this.alarms.set(`${alarm} ${about}`, reason);
        },
        onStage: () => {},
        onStatus: (_, rate) => {
          this.rate = rate;
        },
        onPoll: () => {},
      },
      ...(steering && {
        steering: {
          holdMaxS: 120,
          advanceDistanceM: 100,
          onFrame: (frame) => arrivals.send({ type: 'sensors.read', ...frame, at: clock.now() }),
          onMode: (mode, suspension) => {
            const text = suspension ? `${mode} ${suspension.cause}` : mode;
            this.modes.push({ atMs: clock.now(), mode: text });
          },
          onWarning: (message) => void this.warnings.push(message),
          ...steering,
        },
      }),
    });
  }

  get mode(): string | undefined {
    return this.modes.at(-1)?.mode;
  }

  /** Runs for some seconds, and calls `afterStep` every 0.1 s. */
  async run(seconds: number, afterStep: () => void = () => {}): Promise<void> {
    for (let k = Math.round((seconds * 1000) / STEP_MS); k > 0; k -= 1) {
      const untilMs = this.#options.controller.timeMs + STEP_MS;
      do await yieldToPromises();
      while (this.clock.step(untilMs - 1));
      await this.#options.step();
      afterStep();
    }
  }

  #createSession(): Pick<Session, 'get' | 'set'> {
    const { controller } = this.#options;
    const check = (oids: readonly string[]): Failure | undefined => {
      const { maxVarbinds, missing } = this.link;
      if (oids.length > maxVarbinds) return { error: 'tooBig', message: 'TooBig' };
      const isMissing = oids.some((oid) => missing?.test(oid) || controller.get(oid) === undefined);
      return isMissing ? { error: 'noSuchName', message: 'NoSuchName' } : undefined;
    };
    const write = (assignments: readonly Assignment[]): Failure | undefined => {
      if (this.link.isReadOnly) return { error: 'refused', message: 'NoAccess' };
      this.writes.push({ atMs: this.clock.now(), assignments });
      const result = controller.set(assignments);
      return result && { error: 'refused', message: result.error };
    };
    return {
      get: (oids) => this.#exchange(() => check(oids) ?? oids.map((oid) => controller.get(oid))),
      set: (all) => this.#exchange(() => check(all.map(({ oid }) => oid)) ?? write(all)),
    };
  }

  #exchange<T>(answer: () => T): Promise<T | Failure> {
    const { clock, link } = this;
    const transmit = (deliver: () => void) => {
      if (link.lossRate > 0 && this.#random.chance(link.lossRate)) return;
      if (link.delayMs === 0) deliver();
      else clock.setTimeout(deliver, link.delayMs);
    };
    const serve = (handle: () => void) => () => {
      const { agent } = this;
      if (!link.serviceMs) return handle();
      const waitMs = Math.max(0, agent.busyUntilMs - clock.now());
      agent.longestWaitMs = Math.max(agent.longestWaitMs, waitMs);
      agent.busyMs += link.serviceMs;
      agent.busyUntilMs = clock.now() + waitMs + link.serviceMs;
      clock.setTimeout(handle, waitMs + link.serviceMs);
    };
    return new Promise((resolve) => {
      const fail = () => resolve({ error: 'timeout', message: 'Request timed out' });
      const timeout = clock.setTimeout(fail, TIMEOUT_MS);
      transmit(
        serve(() => {
          const response = answer();
          transmit(() => {
            clock.clearTimeout(timeout);
            resolve(response);
          });
        }),
      );
    });
  }
}
