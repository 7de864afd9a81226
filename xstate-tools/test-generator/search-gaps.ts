/**
 * Collects the reasons why a search may have missed behaviour even if it visited every state that
 * it could produce.
 */
import type { EventDomain } from './event-domain.ts';
import type { MachineEvent, MachineRun, Move, RunState } from './machine-run.ts';

export class SearchGaps {
  /** True if two timers were pending at once, so that the time between events matters. */
  hasOverlappingTimers = false;
  readonly #run: MachineRun;
  readonly #domain: EventDomain;
  readonly #domainName: string;
  /** One message for each subject, such as an event type. */
  readonly #messages = new Map<string, string>();
  readonly #probed = new Set<string>();
  /** The event types for which the user has supplied a payload. */
  readonly #exampleTypes = new Set<string>();

  constructor(run: MachineRun, domain: EventDomain, domainName: string) {
    this.#run = run;
    this.#domain = domain;
    this.#domainName = domainName;
  }

  get messages(): string[] {
    return [...this.#messages].flatMap(([subject, message]) =>
      this.#exampleTypes.has(subject) ? [] : [message],
    );
  }

  hasExamples(eventType: string): boolean {
    return this.#exampleTypes.has(eventType);
  }

  observe(before: RunState, when: Move, after: RunState): void {
    if (this.#run.hasBus) return;
    if (after.timers.length > 1 && !this.#domain.stallsMs) {
      this.hasOverlappingTimers = true;
      const message = 'timers overlap, and only some timings of events are tried; add durations to';
      this.#messages.set('(timers)', `${message} ${this.#domainName}.stallsMs`);
    }
    const globalCall = this.#run.globals?.lastCall;
    if (globalCall)
      this.#messages.set('(globals)', `the search does not vary the result of ${globalCall}`);
    const event = when.type === 'receive' ? when.event : undefined;
    const isExample = when.type === 'receive' && when.varies !== undefined;
    if (event && isExample) this.#exampleTypes.add(event.type);
    else if (event && this.#findMissingFields(before, event, after)) return;
    if (after.throws !== undefined && after.visited.length === 0) {
      const name = event?.type ?? 'a timer';
      this.#messages.set(`${name} throws`, `${name} throws "${after.throws.split('\n')[0]}"`);
    }
  }

  /**
   * Reports the fields that the machine reads from an event that the generator made up, by
   * repeating the step with a proxy. Returns true if the event type has such fields.
   */
  #findMissingFields(before: RunState, event: MachineEvent, after: RunState): boolean {
    const { type } = event;
    const key = `${Object.keys(event)} ${type} ${after.throws ?? after.visited}`;
    if (this.#probed.has(key) || this.#messages.has(type)) return this.#messages.has(type);
    this.#probed.add(key);
    const fields = new Set<string>();
    const probe = new Proxy(event, {
      get: (target, field) => {
        if (typeof field === 'string' && !(field in target)) fields.add(field);
        return Reflect.get(target, field);
      },
    });
    this.#run.apply(before, { type: 'receive', event: probe });
    if (fields.size === 0) return false;
    const problem = `the machine reads ${[...fields].join(', ')} of the event ${type}`;
    this.#messages.set(type, `${problem}; add examples to ${this.#domainName}.events`);
    return true;
  }
}
