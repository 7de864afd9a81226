/**
 * Tracks signal priority requests (M0022) through the states that the SXL defines for S0033:
 *
 *     received → queued, activated or rejected
 *     queued → activated or timeout
 *     activated → completed (cancelled) or stale
 *
 * A priority call in the district gives one early or extended green. To make a request last until
 * it is cancelled, the call is repeated at the vehicle's arrival and whenever its green ends.
 * A request is queued while a conflicting request of the same or a higher level precedes it.
 */
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import { isFinalPriorityState, type PriorityRequest } from '../exchange-list/controller.ts';
import { UncertainOutcomeError } from '../session/equipment.ts';

/** Maximum number of open requests, and of finished ones. Further requests are rejected. */
const REQUESTS_MAX = 50;
/** How long a finished request is retained for a supervisor that has not yet received its state. */
const FINISHED_RETENTION_MS = 300_000;
/** A request that is not cancelled ends this long after the vehicle's estimated arrival. */
const EXPIRY_AFTER_ARRIVAL_MS = 120_000;
/** Delay before a failed call is repeated. */
const RETRY_MS = 2_000;
/** The district cannot cancel a call, but a call replaces the previous one of its signal group. */
const WITHDRAWAL_S = 0.001;

interface Options {
  /** Returns monotonic time in milliseconds. */
  readonly now: () => number;
  /** Returns the time on the site's clock. */
  readonly nowMs: () => number;
  readonly areConflicting: (group: string, other: string) => boolean;
  readonly isGreen: (group: string) => boolean;
  /** Called after every change of state, so that no intermediate state goes unreported. */
  readonly onChange: () => void;
}

export interface NewRequest {
  readonly id: string;
  readonly group: string;
  readonly level: number;
  readonly etaS: number;
  /** Commits a priority call for the request's signal group. */
  readonly call: (forS: number) => Promise<unknown>;
}

interface Request extends Omit<NewRequest, 'level' | 'etaS'> {
  level: number;
  status: PriorityRequest;
  arrivesAt: number;
  changedAt: number;
  /** The time at which the call is due again. */
  callAt: number;
  isCalling: boolean;
  wasGreen: boolean;
}

const isOpen = ({ status }: Request): boolean => !isFinalPriorityState(status.state);
const isActive = (request: Request): boolean =>
  request.status.state === 'activated' || (request.isCalling && isOpen(request));

export class PriorityRequests {
  readonly #options: Options;
  /** In the order in which they were received. */
  #requests: Request[] = [];

  constructor(options: Options) {
    this.#options = options;
  }

  get all(): readonly PriorityRequest[] {
    return this.#requests.map(({ status }) => status);
  }

  /** Returns the signal group of a request. */
  groupOf(id: string): string | undefined {
    return this.#find(id)?.group;
  }

  /** Resolves when the request is activated or queued. Rejects if it is rejected. */
  async add({ etaS, ...fields }: NewRequest): Promise<void> {
    const { now, nowMs, onChange } = this.#options;
    const { id } = fields;
    const open = this.#requests.filter(isOpen);
    if (open.some((one) => one.id === id))
      throw new OperatorError(`Priority request ${id} already exists`);
    if (open.length >= REQUESTS_MAX) throw new OperatorError('Too many priority requests');
    const request: Request = {
      ...fields,
      status: { id, state: 'received', changedMs: nowMs() },
      arrivesAt: now() + etaS * 1000,
      changedAt: now(),
      callAt: now(),
      isCalling: false,
      wasGreen: false,
    };
    this.#requests = [...this.#requests.filter((one) => one.id !== id), request];
    onChange();
    if (this.#isBlocked(request)) return this.#enter(request, 'queued');
    try {
      await this.#call(request);
    } catch (error) {
      // A call that may still be committed must not be reported as rejected.
      this.#enter(request, error instanceof UncertainOutcomeError ? 'queued' : 'rejected');
      throw error;
    }
  }

  update(
    id: string,
    { level, etaS }: { level?: number | undefined; etaS?: number | undefined },
  ): void {
    const request = this.#requireOpen(id);
    request.level = level ?? request.level;
    if (etaS === undefined) return;
    request.arrivesAt = this.#options.now() + etaS * 1000;
    if (request.status.state !== 'activated') return;
    // An update postpones the call for the arrival, but not a call that is already due.
    if (request.callAt > this.#options.now()) request.callAt = request.arrivesAt;
  }

  cancel(id: string): void {
    // A supervisor repeats a cancellation if its acknowledgement was lost.
    if (this.#find(id)?.status.state === 'completed') return;
    const request = this.#requireOpen(id);
    const wasCalled = request.status.state === 'activated' && !request.isCalling;
    this.#enter(request, 'completed');
    if (wasCalled) this.#withdraw(request);
  }

  /** Activates, repeats and expires requests. Call this several times a second. */
  poll(): void {
    const now = this.#options.now();
    for (const request of this.#requests.filter(isOpen)) this.#advance(request, now);
    const retained = this.#requests
      .filter((one) => !isOpen(one) && now - one.changedAt < FINISHED_RETENTION_MS)
      .slice(-REQUESTS_MAX);
    this.#requests = this.#requests.filter((one) => isOpen(one) || retained.includes(one));
  }

  #advance(request: Request, now: number): void {
    const { state } = request.status;
    if (state === 'received' || request.isCalling) return;
    if (now >= request.arrivesAt + EXPIRY_AFTER_ARRIVAL_MS) {
      this.#enter(request, state === 'queued' ? 'timeout' : 'stale');
      return;
    }
    const isGreen = this.#options.isGreen(request.group);
    if (request.wasGreen && !isGreen) request.callAt = now;
    request.wasGreen = isGreen;
    if (now < request.callAt || (state === 'queued' && this.#isBlocked(request))) return;
    // A failed call is repeated until the request expires.
    this.#call(request).catch(() => {});
  }

  async #call(request: Request): Promise<void> {
    const { now } = this.#options;
    const calledAt = now();
    request.isCalling = true;
    try {
      await request.call(
        Math.ceil((request.arrivesAt + EXPIRY_AFTER_ARRIVAL_MS - calledAt) / 1000),
      );
      request.callAt = request.arrivesAt > calledAt ? request.arrivesAt : Number.POSITIVE_INFINITY;
    } catch (error) {
      request.callAt = now() + RETRY_MS;
      throw error;
    } finally {
      request.isCalling = false;
    }
    if (!isOpen(request)) this.#withdraw(request);
    else if (request.status.state !== 'activated') this.#enter(request, 'activated');
  }

  /** Withdraws the call of a finished request, unless it has been served or is still needed. */
  #withdraw({ group, call }: Request): void {
    const isNeeded = this.#requests.some((one) => one.group === group && isActive(one));
    // If the withdrawal fails, the call ends with the next green of its signal group.
    if (!isNeeded && !this.#options.isGreen(group)) call(WITHDRAWAL_S).catch(() => {});
  }

  #isBlocked(request: Request): boolean {
    const index = this.#requests.indexOf(request);
    return this.#requests.some((other, k) => {
      if (!isOpen(other) || !this.#options.areConflicting(request.group, other.group)) return false;
      return other.level === request.level
        ? isActive(other) || k < index
        : other.level > request.level;
    });
  }

  #enter(request: Request, state: PriorityRequest['state']): void {
    const { now, nowMs, onChange } = this.#options;
    request.status = { id: request.id, state, changedMs: nowMs() };
    request.changedAt = now();
    onChange();
  }

  #find(id: string): Request | undefined {
    return this.#requests.find((one) => one.id === id);
  }

  #requireOpen(id: string): Request {
    const request = this.#find(id);
    if (!request) throw new OperatorError(`Unknown priority request ${id}`);
    if (isOpen(request)) return request;
    throw new OperatorError(
      `Priority request ${id} has ended with the state ${request.status.state}`,
    );
  }
}
