/**
 * Sets inputs of the cabinets on this host, emulating a hard-wired preemption input or pedestrian
 * push button. This requires only the lamp driver, not a running district.
 */
import { realClock } from '../../../actors/bus/clock.ts';
import { cabinetSocket } from '../../../cabinet/host/address.ts';
import type { Observation } from '../../../machines/district/operator/command.ts';
import type { LampsInput } from '../../../protocol/cabinet/lamp-driver-lines.ts';
import type { Stop } from '../../../protocol/district/log/route.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import type { Obstacle } from '../../../protocol/district/status/obstacle.ts';
import { OperatorError } from '../../files/operator-error.ts';
import type { Link, OperatorCommand } from './command-runner.ts';
import { DriverLink } from './driver-link.ts';
import { findLocalNode, type LocalNode } from './end-wait.ts';
import { findCabinetObstacles } from './obstacles.ts';

const NODE_INTERVAL_MS = 1_000;
/** Covers the time after which the node counts as silent. */
const RELEASE_REPORT_MS = 4_500;

type Input = Pick<LampsInput, 'input' | 'active' | 'forMs'>;

/** `greenMs` is the time until the green, or null if there has been none. */
export interface LocalCall extends Stop {
  readonly greenMs: number | null;
}

/** One input of one cabinet. */
class CabinetCall {
  readonly driver: DriverLink;
  greenMs: number | null = null;
  readonly #district: District;
  readonly #line: LampsInput;
  #startMs = 0;
  /** Null if no node runs on this host, and undefined until that is known. */
  #node: LocalNode | null | undefined;
  #nextProbeMs = 0;

  constructor(district: District, stop: Stop, input: Input) {
    this.#district = district;
    this.#line = { type: 'lamps.input', ...stop, ...input };
    this.driver = new DriverLink(cabinetSocket(district, stop.intersection), stop.intersection);
  }

  async send(): Promise<void> {
    this.#startMs = realClock.now();
    this.driver.pollStatus();
    const response = await this.driver.request(this.#line);
    if (response.type === 'lamps.refused') throw new OperatorError(response.reason);
    if (!this.#line.active) this.greenMs = realClock.now() - this.#startMs;
  }

  observe(): Observation {
    const { intersection, group, input, forMs = Infinity } = this.#line;
    const { lamps, status } = this.driver;
    if (!this.#line.active) return this.#observeRelease();
    if (this.greenMs !== null) return { status: 'done' };
    this.driver.assertOpen();
    if (input === 'preempt' && status?.fallback === 'playing') {
      throw new OperatorError(
        `${intersection} is running its fallback cycle, which ignores preemption. ` +
          'The input is set, but has no effect until the node takes over: check its node',
      );
    }
    void this.#probeNode();
    const obstacle = this.#findObstacle();
    // Only a node holds a green. Its last sequence and the fallback cycle outlive it.
    const isUnheld = input === 'preempt' && (this.#node === undefined || !this.#canHold(obstacle));
    const elapsedMs = realClock.now() - this.#startMs;
    if (lamps[group] !== 'green' || isUnheld)
      return { status: elapsedMs < forMs ? 'waiting' : 'failed', obstacle };
    this.greenMs = elapsedMs;
    return { status: 'done' };
  }

  /** A release is done at once, but something else may still hold the green. */
  #observeRelease(): Observation {
    const { intersection: id, group } = this.#line;
    void this.#probeNode();
    const ownCall = `local:${group}`;
    const isOutdated = this.#node === undefined || this.#node?.report?.preemption?.id === ownCall;
    if (isOutdated && realClock.now() - this.#startMs < RELEASE_REPORT_MS)
      return { status: 'waiting' };
    const cabinet = { id, driver: this.driver.status, node: this.#node ?? undefined };
    // A forced input outlasts the contact, and then appears under the same id.
    const [obstacle] = findCabinetObstacles({ ...cabinet, ...(!isOutdated && { ownCall }) });
    const held = findCabinetObstacles(cabinet).find(({ kind }) => kind === 'order');
    return { status: 'done', obstacle: obstacle ?? held };
  }

  /** True unless the node is lost, or is about to end the green for something else. */
  #canHold(obstacle: Obstacle | undefined): boolean {
    if (obstacle?.kind !== 'preemption') return obstacle === undefined;
    const { intersection, group } = this.#line;
    const { stages = [] } =
      this.#district.intersections.find(({ id }) => id === intersection) ?? {};
    const served = this.#node?.report?.preemption?.group ?? '';
    const isServedGreen = this.driver.lamps[served] === 'green';
    return (
      isServedGreen && stages.some(({ green }) => green.includes(group) && green.includes(served))
    );
  }

  #findObstacle(): Obstacle | undefined {
    const { intersection: id, group, input } = this.#line;
    const { status } = this.driver;
    // Only the node knows the author of an order.
    if (status?.ordered && this.#node === undefined) return undefined;
    const cabinet = { id, driver: status, node: this.#node ?? undefined };
    if (input === 'call') {
      // The fallback cycle serves every crossing.
      return findCabinetObstacles(cabinet).find(
        ({ kind }) => kind !== 'nodeLost' || !status?.fallback,
      );
    }
    return findCabinetObstacles({ ...cabinet, ownCall: `local:${group}` })[0];
  }

  async #probeNode(): Promise<void> {
    if (realClock.now() < this.#nextProbeMs) return;
    this.#nextProbeMs = Infinity;
    this.#node = (await findLocalNode(this.#district, this.#line.intersection)) ?? null;
    this.#nextProbeMs = realClock.now() + NODE_INTERVAL_MS;
  }
}

/** Sets or resets an input at each stop, and waits until its signal group is green. */
export const setCabinetInputs = (
  district: District,
  stops: readonly Stop[],
  { limitMs, ...input }: Input & { readonly limitMs: number },
): OperatorCommand<Link, LocalCall[]> => {
  const calls = stops.map((stop) => new CabinetCall(district, stop, input));
  const join = async () => void (await Promise.all(calls.map(({ driver }) => driver.join())));
  const route = stops.map(({ intersection, group }) => `${intersection}:${group}`).join(',');
  return {
    connect: (use) =>
      use({ join }).finally(() => {
        for (const { driver } of calls) driver.close();
      }),
    prepare: () => ({
      send: () => Promise.all(calls.map((call) => call.send())),
      targets: stops.map((_, k) => String(k)),
      limitMs,
      observe: (k) => calls[Number(k)]?.observe() ?? { status: 'failed' },
      result: () => stops.map((stop, k) => ({ ...stop, greenMs: calls[k]?.greenMs ?? null })),
      undo:
        input.input === 'preempt' && input.active
          ? [{ name: 'preempt', options: { '--route': route, '--local': true, '--clear': true } }]
          : [],
    }),
  };
};
