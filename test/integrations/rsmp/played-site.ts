/**
 * Runs an RSMP site against a scripted supervisor in virtual time. Messages in both directions are
 * validated against the official schemas.
 */
import { expect } from 'vitest';
import { Site, type SiteOptions } from '../../../integrations/rsmp/session/site.ts';
import { VirtualClock } from '../../../simulation/district/virtual-clock.ts';
import { officialErrors } from './official-schemas.ts';
import { names, type Sample, sampleEquipment } from './sample-equipment.ts';

export type Told = Readonly<Record<string, unknown>> & {
  readonly type: string;
  readonly mId?: string;
};

const LOOK_MS = 100;

export class PlayedSite {
  readonly clock = new VirtualClock();
  readonly equipment: Sample = sampleEquipment(this.clock.now);
  readonly site: Site;
  readonly notes: string[] = [];
  /** The reason that the site gave for closing the connection. */
  closed: string | undefined;
  /** True if the supervisor acknowledges the messages that it receives. */
  isAttentive = true;
  #told: Told[] = [];
  #count = 0;

  constructor(options: Partial<SiteOptions> = {}) {
    this.site = new Site({
      names,
      list: '1.2.1',
      clock: this.clock,
      equipment: this.equipment,
      timing: { acknowledgeMs: 30_000, watchdogMs: 60_000 },
      newId: () => this.newId(),
      write: (text) => this.#hear(JSON.parse(text) as Told),
      close: (reason) => {
        this.closed = reason;
      },
      note: (text) => void this.notes.push(text),
      ...options,
    });
  }

  newId(): string {
    this.#count += 1;
    return `00000000-0000-4000-8000-${`${this.#count}`.padStart(12, '0')}`;
  }

  #hear(message: Told): void {
    expect({ message, errors: officialErrors(message) }).toEqual({ message, errors: [] });
    this.#told.push(message);
    if (this.isAttentive && message.mId !== undefined) {
      this.clock.setTimeout(() => this.say({ type: 'MessageAck', oMId: message.mId }), 1);
    }
  }

  /** Returns the messages that the site has sent since the last call, except acknowledgements. */
  told(): Told[] {
    const told = this.#told;
    this.#told = [];
    return told.filter(({ type }) => type !== 'MessageAck');
  }

  /** Sends a message to the site and returns the message id. */
  say(message: Told, isOfficial = true): string {
    const mId = this.newId();
    const whole = { mType: 'rSMsg', ...('oMId' in message ? {} : { mId }), ...message };
    if (isOfficial) {
      expect({ whole, errors: officialErrors(whole) }).toEqual({ whole, errors: [] });
    }
    this.site.receive(JSON.stringify(whole));
    return mId;
  }

  /** Advances virtual time and lets pending promises settle. */
  async pass(ms: number): Promise<void> {
    const untilMs = this.clock.now() + ms;
    while (this.clock.now() < untilMs) {
      this.clock.run(Math.min(untilMs, this.clock.now() + LOOK_MS));
      for (let k = 0; k < 5; k += 1) await Promise.resolve();
      this.site.look();
    }
  }

  version(): Told {
    return {
      type: 'Version',
      RSMP: [{ vers: '3.2.2' }],
      siteId: [{ sId: names.site }],
      SXL: '1.2.1',
    };
  }

  /** Opens the connection and completes the version and watchdog handshake. */
  async connect(): Promise<void> {
    this.site.opened();
    await this.pass(LOOK_MS);
    this.say(this.version());
    await this.pass(LOOK_MS);
    this.say({ type: 'Watchdog', wTs: '2026-12-24T12:00:00.000Z' });
    await this.pass(LOOK_MS);
  }
}
