/**
 * Simulates the districts along one street in virtual time. Each district has its own nodes,
 * network and log, and a gateway with its own wall clock. The gateways communicate over a simulated
 * message bus.
 */
import { type Actor, createActor } from 'xstate';
import { corridorMachine } from '../../../gateways/city/corridor/corridor.ts';
import { corridorCheck } from '../../../gateways/city/corridor/corridor-messages.ts';
import { decodeJson, encodeJson } from '../../../gateways/city/messages.ts';
import type { Replica } from '../../../machines/district/state-machine.ts';
import type { LampObservation } from '../../../protocol/cabinet/lamp-safety-checker.ts';
import { discoveryDefault, lan, type Timing } from '../../../protocol/cluster/timing.ts';
import type { Border, Intersection, Link } from '../../../protocol/district/district.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { createCrossroads } from '../../../simulation/district/generated-district.ts';
import { createSimulation, type Simulation } from '../../../simulation/district/simulation.ts';
import type {
  GreenWindow,
  Street,
} from '../../machines/signals/coordination/exhaustive-bandwidth.ts';

const SPEED_MPS = 14;
const POLL_INTERVAL_MS = 10_000;
/** Wall-clock time at the start of the simulation. */
const BEGIN_MS = Date.UTC(2026, 0, 5, 8);

/**
 * The position of each intersection along the main street, and the green time that the main street
 * gets there.
 */
export const INTERSECTIONS = [
  ...[0, 410, 800, 1250, 1640, 2080].map((atM, k) => ({ atM, greenS: 24 + (k % 3) })),
  ...[2500, 2890, 3330, 3720, 4150, 4560].map((atM, k) => ({ atM, greenS: 25 + (k % 2) })),
] as const;

/**
 * Timing parameters with longer message intervals than the default. They speed up the simulation,
 * and no test depends on the intervals.
 */
const relaxedTiming = (): Timing => ({
  ...lan(),
  beatMs: 1_600,
  heartbeatTimeoutMs: 15_000,
  electionTimeoutMs: 25_000,
  leaderSilenceMs: 6_000,
  leaseMs: 5_000,
  announceMs: 25_000,
  timeSyncMs: 10_000,
  rightHorizonMs: 130_000,
  clockDriftPpmMax: 200,
});

const nameOf = (index: number) => `x${String(index + 1).padStart(2, '0')}`;

/** Creates an intersection on the west-east street, with longer greens than the default. */
const intersectionAt = (index: number): Intersection => {
  const { atM, greenS } = INTERSECTIONS[index] ?? { atM: 0, greenS: 0 };
  const plain = createCrossroads(nameOf(index).slice(1), index, INTERSECTIONS.length);
  return {
    ...plain,
    position: [atM, 0],
    groups: plain.groups.map((group) => ({ ...group, maxGreenS: 60 })),
    programs: [
      {
        id: '0',
        offsetS: 0,
        steps: [
          { stage: 'ns', greenS: 22 + (index % 4) },
          { stage: 'ew', greenS },
        ],
      },
    ],
  };
};

const linksAfter = (index: number): Link[] => {
  const [here, next] = [nameOf(index), nameOf(index + 1)];
  const lengthM = (INTERSECTIONS[index + 1]?.atM ?? 0) - (INTERSECTIONS[index]?.atM ?? 0);
  const street = { lengthM, speedMps: SPEED_MPS, fromGroups: ['EW'], toGroups: ['EW'] };
  return [
    { from: here, to: next, ...street },
    { from: next, to: here, ...street },
  ];
};

export interface DistrictOnStreet extends District {
  readonly borders: readonly Border[];
}

/** Splits the street into districts of equal size, one for each name. */
export const splitStreet = (names: readonly string[]): DistrictOnStreet[] => {
  const size = INTERSECTIONS.length / names.length;
  return names.map((name, k) => {
    const [from, until] = [k * size, (k + 1) * size];
    const indexes = Array.from({ length: size }, (_, j) => from + j);
    const borderTo = (district: string | undefined, index: number): Border[] =>
      district === undefined ? [] : linksAfter(index).map((link) => ({ ...link, district }));
    return {
      name,
      expect: size,
      plans: [],
      timing: relaxedTiming(),
      discovery: discoveryDefault,
      intersections: indexes.map(intersectionAt),
      links: indexes.slice(1).flatMap((index) => linksAfter(index - 1)),
      borders: [...borderTo(names[k - 1], from - 1), ...borderTo(names[k + 1], until - 1)],
    };
  });
};

interface Member {
  readonly config: DistrictOnStreet;
  readonly city: Simulation;
  readonly gateway: Actor<typeof corridorMachine>;
  /**
   * The actual error of the gateway's wall clock. `boundMs` is the error bound that the gateway
   * reports.
   */
  readonly wrongMs: number;
  boundMs: number | null;
  isGone: boolean;
}

interface Green {
  readonly fromMs: number;
  readonly untilMs: number;
}

export class SimulatedStreet {
  readonly members: readonly Member[];
  /** For each intersection, the intervals of virtual time in which the main street had green. */
  readonly #greens = new Map<string, Green[]>();
  #nowMs = 0;
  readonly #messages: Uint8Array[] = [];
  /**
   * The corridor plans that gateways have proposed to their districts, each as a district name and
   * a plan id.
   */
  readonly adopted: string[] = [];
  readonly refused: string[] = [];

  constructor(names: readonly string[], { seed = 1, boundMs = 50 } = {}) {
    this.members = splitStreet(names).map((config, k) => {
      const city = createSimulation({
        seed: seed + k,
        district: config,
        shown: (seen) => this.#recordLamps(seen),
        clocks: { offsetMsMax: 1e6, driftPpmMax: 50 },
      });
      const gateway = createActor(corridorMachine, { input: { corridor: 'main', config } });
      const member: Member = {
        config,
        city,
        gateway,
        boundMs,
        isGone: false,
        wrongMs: k % 2 === 0 ? boundMs : -boundMs,
      };
      gateway.on('corridor.tell', ({ message }) => this.#messages.push(encodeJson(message)));
      gateway.on('corridor.refuse', ({ problems }) => this.refused.push(...problems));
      gateway.on('corridor.adopt', ({ plan }) => {
        this.adopted.push(`${config.name} ${plan.id}`);
        const [node] = city.running();
        if (node !== undefined) city.node(node).propose({ kind: 'plan.adopt', plan });
      });
      gateway.start();
      city.start();
      return member;
    });
  }

  member(name: string): Member {
    const found = this.members.find(({ config }) => config.name === name);
    if (!found) throw new Error(`unknown district ${name}`);
    return found;
  }

  planOf(name: string) {
    return this.#replicaOf(this.member(name))?.state.plan;
  }

  /** Kills all nodes of a district and its gateway at the same time. */
  kill(name: string): void {
    const member = this.member(name);
    for (const node of member.city.running()) member.city.kill(node, { silent: true });
    member.isGone = true;
  }

  /** Restarts the nodes of a district with their persisted state, and resumes its gateway. */
  restart(name: string): void {
    const member = this.member(name);
    member.city.start();
    member.isGone = false;
  }

  async run(minutes: number): Promise<void> {
    const untilMs = this.#nowMs + minutes * 60_000;
    while (this.#nowMs < untilMs) {
      this.#nowMs += POLL_INTERVAL_MS;
      for (const { city } of this.members) {
        await city.run(this.#nowMs);
        if (city.violations.length > 0) throw new Error(JSON.stringify(city.violations));
      }
      for (const member of this.members) if (!member.isGone) this.#poll(member);
      this.#deliver();
    }
  }

  /**
   * Returns the corridor's description, with the most recent completed green of each intersection.
   */
  seen(names: readonly string[] = this.members.map(({ config }) => config.name)): Street {
    const cycleS = this.planOf(names[0] ?? '')?.cycleS ?? Number.NaN;
    const intersections = names.flatMap((name) => this.member(name).config.intersections);
    const firstM = intersections[0]?.position[0] ?? 0;
    return {
      cycleS,
      lights: intersections.map(({ id, position: [atM] }) => {
        const isOver = ({ untilMs }: Green) => Number.isFinite(untilMs);
        const last = this.#greens.get(id)?.findLast(isOver);
        const { fromMs, untilMs } = last ?? { fromMs: 0, untilMs: 0 };
        const green: GreenWindow = [(fromMs / 1000) % cycleS, (untilMs - fromMs) / 1000];
        const travelS = (atM - firstM) / SPEED_MPS;
        return { out: green, outS: travelS, back: green, backS: travelS };
      }),
    };
  }

  #replicaOf({ city }: Member): Replica | undefined {
    const [node] = city.running();
    return node === undefined
      ? undefined
      : (city.node(node).getSnapshot('replica')?.context as Replica | undefined);
  }

  #poll(member: Member): void {
    const { city, gateway, wrongMs, boundMs } = member;
    const [node = ''] = city.running();
    const state = this.#replicaOf(member)?.state;
    const timekeeper = city.node(node).getSnapshot('timekeeper')?.context as
      | { readonly estimates: readonly { readonly offsetMs: number }[] }
      | undefined;
    const offsetMs = timekeeper?.estimates.at(-1)?.offsetMs;
    const atMs = BEGIN_MS + this.#nowMs + wrongMs;
    const clusterMs = offsetMs === undefined ? null : city.node(node).clock.now() + offsetMs;
    if (!state) return;
    gateway.send({
      type: 'corridor.look',
      atMs,
      boundMs,
      state,
      aheadMs: clusterMs === null ? null : clusterMs - atMs,
      minute: Math.floor(atMs / 60_000) % 1440,
      days: { today: ['mon'], yesterday: ['sun'] },
    });
  }

  #deliver(): void {
    for (const bytes of this.#messages.splice(0)) {
      const message = decodeJson(bytes, corridorCheck);
      if (!message) throw new Error('a gateway sent an invalid corridor message');
      for (const { gateway, wrongMs, isGone } of this.members) {
        const atMs = BEGIN_MS + this.#nowMs + wrongMs;
        if (!isGone) gateway.send({ type: 'corridor.told', atMs, message });
      }
    }
  }

  #recordLamps({ t, intersection, lamps }: LampObservation): void {
    const greens = this.#greens.get(intersection) ?? [];
    this.#greens.set(intersection, greens);
    const last = greens.at(-1);
    const isGreen = lamps['EW'] === 'green';
    const isOpen = last?.untilMs === Number.POSITIVE_INFINITY;
    if (isGreen && !isOpen) greens.push({ fromMs: t, untilMs: Number.POSITIVE_INFINITY });
    if (!isGreen && last && isOpen) greens[greens.length - 1] = { ...last, untilMs: t };
  }
}
