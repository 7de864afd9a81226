/**
 * Connects a node to the lamp driver of its intersection, over the driver's socket. The node is
 * ready only while the driver's digest of the description equals its own.
 */
import type { LampHandlers, OpenLamps } from '../../../actors/district/io/lamps.ts';
import { connectLamps } from '../../../cabinet/client.ts';
import type { SocketAddress } from '../../../platform/local-socket.ts';
import { describeMissingFeatures } from '../../../protocol/cabinet/driver-features.ts';
import type {
  FallbackCycle,
  LampsShowing,
  StoreVersion,
} from '../../../protocol/cabinet/lamp-driver-lines.ts';
import { parseRefusalCode } from '../../../protocol/cabinet/latch-refusal.ts';
import { isNewerSequence, type LastSequence } from '../../../protocol/cluster/incarnation.ts';
import type { ShowLampsRequest } from '../../../protocol/district/events/requests.ts';

/**
 * Safety margin added to the measured error bound between the node's clock and the lamp driver's
 * clock, to allow for slow responses on a busy host. The node is notified of a decrease in the
 * error bound only if the decrease is at least this margin.
 */
const BOUND_MARGIN_MS = 10;
const MISMATCH = 'the lamp driver has a different description of the intersection';

/** Options for {@link lampsAt}: the lamp driver's address and optional hooks. */
export interface LampDriverAddress {
  /** The socket address on which the lamp driver listens. */
  readonly door: SocketAddress;
  /** Called with each lamp state that the driver reports, including the driver's timestamp. */
  readonly shown?: (line: LampsShowing) => void;
  /** Returns the node's monotonic time in milliseconds. Defaults to `performance.now`. */
  readonly now?: () => number;
}

/**
 * Creates the `lamps` option for a node that uses a lamp driver in another process. The connection
 * is retried until the driver is available. Errors are never thrown. They are reported through the
 * handlers `lost` (driver unavailable), `refused` (command rejected) and `outlived` (the driver has
 * accepted a newer incarnation).
 *
 * @param options The driver's socket address and optional hooks.
 * @returns A function that connects each incarnation of the node to the driver.
 * @example
 * ```ts
 * const lamps = lampsAt({ door: { path: '/run/greenwave/lamps.sock' } });
 * await runNode({ district, id: 'n1', keyFile: 'n1.key', lamps, ended: console.error });
 * ```
 */
export const lampsAt =
  ({ door: address, shown, now = () => performance.now() }: LampDriverAddress): OpenLamps =>
  (identity, handlers) => {
    const { node, intersection, incarnation, digest, neededFeatures = [] } = identity;
    const readiness = new Readiness(handlers);
    let needsReload = false;
    const reportComparison = (result: { needsReload: boolean }) => {
      needsReload = result.needsReload;
      handlers.compared?.(result);
    };
    let counter = 0;
    let hasLeft = false;
    /** A withdrawal is repeated on every new connection, because the driver may have missed it. */
    let isWithdrawn = false;
    const setFallback = (cycle: FallbackCycle | undefined) => {
      isWithdrawn = cycle === undefined;
      if (client.setFallback(counter + 1, cycle)) counter += 1;
    };
    /**
     * The most recent lamp command for which the node requested a confirmation from the lamp
     * driver.
     */
    let pending: { readonly counter: number; readonly ticket: number } | undefined;
    /**
     * Returns true, and notifies the node, if the driver has accepted a newer incarnation of this
     * node.
     */
    const checkSuperseded = (last: LastSequence | undefined): boolean => {
      if (!last || hasLeft || !isNewerSequence(last, { incarnation, counter })) return false;
      readiness.markLost(
        `the lamp driver has accepted a newer incarnation of ${node} (${last.incarnation})`,
      );
      handlers.outlived(last.incarnation);
      return true;
    };
    const client = connectLamps({
      address,
      node,
      intersection,
      incarnation,
      needsFeatures: neededFeatures.length > 0,
      now,
      handlers: {
        onRegistered: (line, features, storeVersion) => {
          if (checkSuperseded(line.last)) return;
          if (isWithdrawn) setFallback(undefined);
          // A driver that lacks a feature may also compute another digest, so report that cause first.
          const missing = describeMissingFeatures(intersection, neededFeatures, features);
          if (missing !== undefined) readiness.markMismatched(missing, 'missingFeatures');
          else if (line.digest === digest)
            readiness.markReady(client.clockOffset()?.boundMs ?? 0, features, storeVersion);
          else if (features.includes('reload')) reportComparison({ needsReload: true });
          else readiness.markMismatched(MISMATCH, 'descriptionMismatch');
        },
        onArmed: (refused) => handlers.armed?.(refused),
        onKeysStored: (stored) => handlers.keysStored?.(stored),
        onSchedule: (schedule) => handlers.scheduled?.(schedule),
        onLoading: (refused) => {
          if (needsReload && refused !== undefined)
            readiness.markMismatched(`${MISMATCH}: ${refused}`, 'descriptionMismatch');
        },
        onClockSync: () =>
          readiness.onClockSync(client.clockOffset()?.boundMs ?? Number.POSITIVE_INFINITY),
        onReply: (line) => {
          if (checkSuperseded(line.last)) return;
          if (line.refused !== undefined)
            handlers.refused(line.refused, parseRefusalCode(line.refused));
          else if (pending && line.counter === pending.counter) handlers.accepted(pending.ticket);
        },
        onLampChange: (line) => {
          shown?.(line);
          handlers.shown(line.lamps);
        },
        onInput: ({ input, group, active }) => handlers.input({ input, group, active }),
        onRejected: (reason) => handlers.refused(reason),
        onConnectionLost: (reason) => {
          // A driver closes the connection when it has loaded a description.
          if (needsReload) reportComparison({ needsReload: false });
          else readiness.markLost(reason);
        },
      },
    });
    const command = (
      { ticket, boundMs = Number.POSITIVE_INFINITY }: Pick<ShowLampsRequest, 'ticket' | 'boundMs'>,
      send: () => boolean,
    ) => {
      counter += 1;
      if (ticket !== undefined) pending = { counter, ticket };
      const currentBoundMs = client.clockOffset()?.boundMs ?? 0;
      if (currentBoundMs > boundMs) {
        // The clock error bound has increased since the node computed this lamp command. Drop the
        // command and report the new bound, so that the node recomputes its lamp sequence.
        readiness.updateBound(currentBoundMs);
      } else if (!send()) handlers.refused('the lamp driver is not connected');
    };
    return {
      show: ({ timelines, notAfterMs, bridge, resumes, ...options }) =>
        command(options, () => client.send({ counter, timelines, notAfterMs, bridge, resumes })),
      flash: ({ lamps, untilMs, ...options }) =>
        command(options, () => client.flash({ counter, lamps, untilMs })),
      setFallback,
      requestSchedule: () => client.requestSchedule(),
      setKeyRecords: (records) => client.setKeyRecords(records),
      setStoreVersion: (version) => client.setStoreVersion(version),
      allowReload: () => {
        if (needsReload) client.load(digest);
      },
      leave: () => {
        hasLeft = true;
        client.leave();
      },
      close: () => client.close(),
    };
  };

/** Notifies the node when the driver's availability or the clock error bound changes. */
export class Readiness {
  readonly #handlers: LampHandlers;
  #reported: 'nothing' | 'ready' | 'lost' | 'rejected' = 'nothing';
  /**
   * The error bound between the node's clock and the lamp driver's clock, as last reported to the
   * node.
   */
  #boundMs = 0;
  #features: readonly string[] = [];
  #storeVersion: StoreVersion | undefined;
  #mismatch = '';

  constructor(handlers: LampHandlers) {
    this.#handlers = handlers;
  }

  markReady(measuredMs: number, features: readonly string[], storeVersion?: StoreVersion): void {
    if (this.#reported === 'ready') return;
    this.#features = features;
    this.#storeVersion = storeVersion;
    this.#reported = 'ready';
    this.#reportReady(measuredMs);
  }

  /**
   * Notify the node when the error bound between its clock and the lamp driver's clock decreases.
   * Otherwise a node that started on a busy host would keep its large initial error bound forever.
   */
  onClockSync(measuredMs: number): void {
    const isBetter = addMargin(measuredMs) + BOUND_MARGIN_MS <= this.#boundMs;
    if (isBetter) this.updateBound(measuredMs);
  }

  updateBound(measuredMs: number): void {
    if (this.#reported === 'ready') this.#reportReady(measuredMs);
  }

  markLost(reason: string): void {
    if (this.#reported === 'lost' || this.#reported === 'rejected') return;
    this.#reported = 'lost';
    this.#handlers.lost(reason);
  }

  /**
   * Reports that the lamp driver and the node have different intersection configurations or
   * features. The mismatch is reported even if the driver has already been reported as unavailable,
   * and again if its reason changes, because that changes the remedy.
   */
  markMismatched(reason: string, code: 'descriptionMismatch' | 'missingFeatures'): void {
    const isRepeated = this.#reported === 'rejected' && reason === this.#mismatch;
    if (isRepeated && code === 'descriptionMismatch') return;
    this.#mismatch = reason;
    this.#reported = 'rejected';
    this.#handlers.lost(reason, code);
  }

  #reportReady(measuredMs: number): void {
    this.#boundMs = addMargin(measuredMs);
    const features = this.#features;
    this.#handlers.ready({
      boundMs: this.#boundMs,
      ...(features.length > 0 && { features }),
      ...(this.#storeVersion && { storeVersion: this.#storeVersion }),
      ...(!features.includes('flash') && { lacksFlash: true }),
    });
  }
}

const addMargin = (measuredMs: number): number => Math.ceil(measuredMs) + BOUND_MARGIN_MS;
