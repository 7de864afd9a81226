/**
 * Joins a district to a corridor. Connects the machine in `integrations/nats/corridor/corridor.ts`
 * to the district's observer, the host's clock and the NATS server.
 */

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { NatsConnection } from '@nats-io/transport-node';
import { type Actor, createActor } from 'xstate';
import { daysOf, localTimeIn } from '../../../actors/bus/clock.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import type { District } from '../../../protocol/district/whole-district.ts';
import type { Observer } from '../../../runtime/operator/observer.ts';
import { corridorMachine } from '../corridor/corridor.ts';
import { corridorCheck } from '../corridor/corridor-messages.ts';
import { BOUND_MS_MAX, boundOfChrony } from '../corridor/time-reference.ts';
import { bytesOf, read } from '../messages.ts';
import { subjectsOf, tokenOf } from '../subjects.ts';

const LOOK_MS = 10_000;
/** Timeout for the `chronyc` command. */
const CHRONY_MS_MAX = 2_000;

interface MemberOptions {
  readonly corridor: string;
  readonly district: District;
  readonly observer: Observer;
  readonly connection: NatsConnection;
  /**
   * Error bound of this host's clock, in milliseconds. If omitted, the bound is read from chrony.
   */
  readonly clockBound?: number;
  readonly tell: (text: string) => void;
}

/** The message to log when the corridor machine enters each state. */
const PARTS = {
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
  readonly #localTime: ReturnType<typeof localTimeIn>;
  readonly #timer: NodeJS.Timeout;
  readonly #stopListening: () => void;
  #isAdopting = false;
  #isClosed = false;
  #part: keyof typeof PARTS | undefined;
  #lastText = '';

  constructor(options: MemberOptions) {
    this.#options = options;
    const { corridor, district, connection } = options;
    this.#localTime = localTimeIn(district.timeZone);
    this.#actor = createActor(corridorMachine, { input: { corridor, filed: district } });
    const subject = subjectsOf(tokenOf(district.name)).corridor(corridor);
    this.#actor.on('corridor.tell', ({ message }) => {
      if (!connection.isClosed()) connection.publish(subject, bytesOf(message));
    });
    this.#actor.on('corridor.adopt', ({ plan }) => void this.#adopt(plan));
    this.#actor.on('corridor.refuse', ({ by, problems }) =>
      this.#tell(`rejected the plan proposed by ${by}: ${problems.join('; ')}`),
    );
    const all = connection.subscribe(subjectsOf('*').corridor(corridor), {
      callback: (_, { data }) => {
        const message = read(data, corridorCheck);
        if (message) this.#actor.send({ type: 'corridor.told', atMs: Date.now(), message });
      },
    });
    this.#stopListening = () => all.unsubscribe();
    this.#actor.start();
    this.#timer = setInterval(() => void this.#look(), LOOK_MS);
    void this.#look();
  }

  close(): void {
    this.#isClosed = true;
    clearInterval(this.#timer);
    this.#stopListening();
    this.#actor.stop();
  }

  async #look(): Promise<void> {
    const { observer, district, clockBound } = this.#options;
    const boundMs = clockBound ?? (await boundByChrony());
    if (this.#isClosed) return;
    const atMs = Date.now();
    const commonMs = observer.commonMs();
    const { minute, date } = this.#localTime(atMs);
    this.#actor.send({
      type: 'corridor.look',
      atMs,
      boundMs,
      minute,
      state: observer.state(),
      aheadMs: commonMs === undefined ? null : commonMs - atMs,
      days: daysOf(date, district.holidays ?? []),
    });
    const { value } = this.#actor.getSnapshot();
    if (value !== this.#part) this.#tell(PARTS[value]);
    this.#part = value;
  }

  async #adopt(plan: Plan): Promise<void> {
    if (this.#isAdopting) return;
    this.#isAdopting = true;
    try {
      const { index } = await this.#options.observer.commit({ kind: 'plan.adopt', plan });
      this.#tell(`plan ${plan.id} committed as entry ${index}`);
    } catch (error) {
      this.#tell((error as Error).message);
    }
    this.#isAdopting = false;
  }

  #tell(text: string): void {
    if (text === this.#lastText) return;
    this.#lastText = text;
    this.#options.tell(`corridor ${this.#options.corridor}: ${text}`);
  }
}

const boundByChrony = async (): Promise<number | null> => {
  try {
    const run = promisify(execFile);
    const { stdout } = await run('chronyc', ['-c', 'tracking'], { timeout: CHRONY_MS_MAX });
    return boundOfChrony(stdout);
  } catch {
    // chrony is not installed or did not respond.
    return null;
  }
};
