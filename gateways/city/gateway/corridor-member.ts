/**
 * Joins a district to a corridor. Connects the machine in `gateways/city/corridor/corridor.ts`
 * to the district's observer, the host's clock and the NATS server.
 */

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { NatsConnection } from '@nats-io/transport-node';
import { type Actor, createActor } from 'xstate';
import { createLocalTimeConverter } from '../../../actors/district/time/local-time.ts';
import { readScheduleTime } from '../../../actors/district/time/schedule-time.ts';
import { createAdoptCommand } from '../../../protocol/district/log/free-plans.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import type { Observer } from '../../../runtime/district/operator/observer.ts';
import { corridorMachine } from '../corridor/corridor.ts';
import { corridorCheck } from '../corridor/corridor-messages.ts';
import { BOUND_MS_MAX, parseChronyBound } from '../corridor/time-reference.ts';
import { decodeJson, encodeJson } from '../messages.ts';
import { subjectsOf, toSubjectToken } from '../subjects.ts';

const TICK_INTERVAL_MS = 10_000;
/** Timeout for the `chronyc` command. */
const CHRONY_TIMEOUT_MS = 2_000;

interface MemberOptions {
  readonly corridor: string;
  readonly district: District;
  readonly observer: Observer;
  readonly connection: NatsConnection;
  /**
   * Error bound of this host's clock, in milliseconds. If omitted, the bound is read from chrony.
   */
  readonly clockBound?: number;
  readonly log: (text: string) => void;
}

/** The message to log when the corridor machine enters each state. */
const STATE_MESSAGES = {
  unsure:
    `the clock of this host is not known to be accurate to within ${BOUND_MS_MAX} ms, ` +
    'so the district does not join the corridor (see --clock-bound)',
  alone: 'no other district is reachable',
  proposing: 'this district proposes the plan',
  following: 'another district proposes the plan',
};

export class CorridorMember {
  readonly #options: MemberOptions;
  readonly #actor: Actor<typeof corridorMachine>;
  readonly #localTime: ReturnType<typeof createLocalTimeConverter>;
  readonly #timer: NodeJS.Timeout;
  readonly #unsubscribe: () => void;
  #isAdopting = false;
  #isClosed = false;
  #lastState: keyof typeof STATE_MESSAGES | undefined;
  #lastText = '';

  constructor(options: MemberOptions) {
    this.#options = options;
    const { corridor, district, connection } = options;
    this.#localTime = createLocalTimeConverter(district.timeZone);
    this.#actor = createActor(corridorMachine, { input: { corridor, config: district } });
    const subject = subjectsOf(toSubjectToken(district.name)).corridor(corridor);
    this.#actor.on('corridor.tell', ({ message }) => {
      if (!connection.isClosed()) connection.publish(subject, encodeJson(message));
    });
    this.#actor.on('corridor.adopt', ({ plan }) => void this.#adopt(plan));
    this.#actor.on('corridor.refuse', ({ by, problems }) =>
      this.#log(`rejected the plan proposed by ${by}: ${problems.join('; ')}`),
    );
    const subscription = connection.subscribe(subjectsOf('*').corridor(corridor), {
      callback: (_, { data }) => {
        const message = decodeJson(data, corridorCheck);
        if (message) this.#actor.send({ type: 'corridor.told', atMs: Date.now(), message });
      },
    });
    this.#unsubscribe = () => subscription.unsubscribe();
    this.#actor.start();
    this.#timer = setInterval(() => void this.#tick(), TICK_INTERVAL_MS);
    void this.#tick();
  }

  close(): void {
    this.#isClosed = true;
    clearInterval(this.#timer);
    this.#unsubscribe();
    this.#actor.stop();
  }

  async #tick(): Promise<void> {
    const { observer, clockBound } = this.#options;
    const boundMs = clockBound ?? (await queryChronyBound());
    if (this.#isClosed) return;
    const atMs = Date.now();
    const commonMs = observer.commonMs();
    const { minute, days } = readScheduleTime(this.#localTime, atMs);
    this.#actor.send({
      type: 'corridor.look',
      atMs,
      boundMs,
      minute,
      state: observer.state(),
      aheadMs: commonMs === undefined ? null : commonMs - atMs,
      days,
    });
    const { value } = this.#actor.getSnapshot();
    if (value !== this.#lastState) this.#log(STATE_MESSAGES[value]);
    this.#lastState = value;
  }

  async #adopt(plan: Plan): Promise<void> {
    if (this.#isAdopting) return;
    this.#isAdopting = true;
    try {
      const { index } = await this.#options.observer.commit(createAdoptCommand(plan));
      this.#log(`plan ${plan.id} committed as entry ${index}`);
    } catch (error) {
      this.#log((error as Error).message);
    }
    this.#isAdopting = false;
  }

  #log(text: string): void {
    if (text === this.#lastText) return;
    this.#lastText = text;
    this.#options.log(`corridor ${this.#options.corridor}: ${text}`);
  }
}

const queryChronyBound = async (): Promise<number | null> => {
  try {
    const run = promisify(execFile);
    const { stdout } = await run('chronyc', ['-c', 'tracking'], { timeout: CHRONY_TIMEOUT_MS });
    return parseChronyBound(stdout);
  } catch {
    // chrony is not installed or did not respond.
    return null;
  }
};
