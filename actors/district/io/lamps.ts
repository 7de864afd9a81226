/**
 * Connects a node to the lamp driver of its intersection. The driver is a separate process, and the
 * caller provides the connection.
 * The machines are notified that the driver is ready only after the node has confirmed that no
 * other node uses its id. Until then the node sends no commands. Otherwise a duplicate of a running
 * node, with a newer incarnation, would take over the lamps before detecting that it is a
 * duplicate. This check delays every start by half a second.
 * Rejected alternative: running the driver inside the node's process by default, because the driver
 * would exit with the node. Test benches, and controllers with their own safety monitor, may still
 * provide an in-process driver.
 */
import { fromCallback } from 'xstate';
import type { NodeInput } from '../../../machines/district/input/node-input.ts';
import {
  type DriverFeature,
  describeMissingFeatures,
  findNeededFeatures,
  identifyLamps,
} from '../../../protocol/cabinet/driver-features.ts';
import type { Lamps } from '../../../protocol/cabinet/lamp.ts';
import type {
  DriverSchedule,
  FallbackCycle,
  StoreVersion,
} from '../../../protocol/cabinet/lamp-driver-lines.ts';
import type { Only } from '../../../protocol/cluster/event.ts';
import type { RecordSet } from '../../../protocol/cluster/key-records.ts';
import type { BusEvent, Fact } from '../../../protocol/district/events/event.ts';
import type { Flash, ShowLampsRequest } from '../../../protocol/district/events/requests.ts';
import type { Deliver } from '../node-bus.ts';
import { CabinetInputs } from './cabinet-inputs.ts';
import { DriverKeyReporter } from './driver-key-reporter.ts';
import { StoreVersionKeeper, type VersionedStore } from './store-version-keeper.ts';

/**
 * The callbacks through which a lamp driver connection reports to its node. See {@link OpenLamps}.
 */
export interface LampHandlers {
  /**
   * Reports that the driver is connected. Call this handler again whenever the error bound of the
   * clock offset changes.
   *
   * @param clockSync `boundMs` is the maximum error of the node's estimate of the driver's clock.
   * `features` lists the optional displays and timing rules that the driver supports (default:
   * none). If the intersection needs another one, the node sends no commands. `lacksFlash` is true
   * if the driver is too old to flash or go dark on command. `storeVersion` is the last value of
   * `setStoreVersion` that the driver has recorded.
   */
  ready(clockSync: {
    boundMs: number;
    features?: readonly string[];
    lacksFlash?: boolean;
    storeVersion?: StoreVersion;
  }): void;
  /**
   * Reports that the connection to the driver was lost. The node sends no commands until the next
   * `ready` call.
   *
   * @param reason A human-readable explanation.
   * @param code Set if the driver's intersection configuration differs from the node's, or if the
   * driver lacks a feature that the intersection needs.
   */
  lost(reason: string, code?: 'descriptionMismatch' | 'missingFeatures'): void;
  /**
   * Reports the lamp states of all signal groups. Call this handler once when the driver is ready,
   * and then on every change. The node sends no lamp sequence before the first call.
   */
  shown(lamps: Lamps): void;
  /**
   * Reports that a cabinet input was set or cleared. Report all active inputs again after each
   * reconnect.
   */
  input(input: Omit<Only<Fact, 'lamps.input'>, 'type'>): void;
  /**
   * Reports that the driver rejected a command.
   *
   * @param reason A human-readable explanation.
   * @param code Set if the driver is latched, so that the node raises an alarm.
   */
  refused(reason: string, code?: 'latched'): void;
  /**
   * Reports that the lamp driver has accepted the sequence with this request id (`ticket`) and is
   * now executing it.
   */
  accepted(ticket: number): void;
  /**
   * Reports that this node has been superseded: the driver has seen a newer incarnation and rejects
   * the current one.
   *
   * @param by The newer incarnation.
   */
  outlived(by: number): void;
  /**
   * Reports whether a connected driver has another description and could load the node's. While it
   * has, the node repeats its call of `allowReload`.
   */
  compared?(result: { needsReload: boolean }): void;
  /** Reports that the driver has accepted a fallback cycle, or the reason why it has not. */
  armed?(refused?: string): void;
  /** Answers `requestSchedule`, with times on the node's clock. */
  scheduled?(schedule: DriverSchedule | undefined): void;
  /**
   * Reports the digest of the key records that the driver has stored, or undefined if it runs
   * without keys.
   */
  keysStored?(digest: string | undefined): void;
}

/** A node's connection to its lamp driver, as returned by {@link OpenLamps}. */
export interface LampPort {
  /**
   * Sends a lamp sequence to the driver. All timestamps refer to the node's clock. If the error
   * bound of the estimated clock offset exceeds `sequence.boundMs`, this method sends nothing and
   * reports the current error bound through the `ready` handler.
   */
  show(sequence: Omit<ShowLampsRequest, 'type'>): void;
  /**
   * Executes an operator override: ends every green, then flashes the lamps or switches them off.
   * If an implementation omits this method, the lamps stay red or flash, as they do when no
   * commands arrive.
   */
  flash?(order: Flash & Pick<ShowLampsRequest, 'ticket' | 'boundMs'>): void;
  /**
   * Arms the fallback cycle of a driver that announces the feature `fallback`, or withdraws it if
   * `cycle` is undefined. A withdrawal may precede `ready`, and must reach the driver before any
   * later command.
   */
  setFallback?(cycle: FallbackCycle | undefined): void;
  /**
   * Asks for the driver's recent and scheduled lamp states, which the `scheduled` handler receives.
   * Returns false if the driver cannot answer. The node then starts from all-red.
   */
  requestSchedule?(): boolean;
  /**
   * Called once the node has confirmed that its id is unique. From then on, the connection may ask
   * a driver with another description of the intersection to load the node's. Called again for each
   * retry (see the `compared` handler).
   */
  allowReload?(): void;
  /**
   * Passes all signed key records of the district to the driver, at the start and after every
   * change. An implementation that omits this method has no keys, and so nothing to confirm.
   */
  setKeyRecords?(records: readonly string[]): void;
  /**
   * Passes the version of the node's store to a driver of real lamps. If an implementation omits this
   * method, the node cannot detect an older copy of its store.
   */
  setStoreVersion?(version: StoreVersion): void;
  /**
   * Gives up control of the lamps during a graceful stop. The driver still completes the sequence
   * that it has already accepted.
   */
  leave(): void;
  /** Closes the connection. */
  close(): void;
}

/**
 * Connects one incarnation of a node to the lamp driver of its intersection. The function must not
 * call a handler before it returns.
 *
 * @param identity The node's id and incarnation, the id and digest of its intersection, and the
 * driver features that the intersection needs, if any.
 * @param handlers The callbacks through which the driver reports to the node.
 * @returns The connection through which the node sends commands.
 */
export type OpenLamps = (
  identity: {
    node: string;
    intersection: string;
    incarnation: number;
    digest: string;
    neededFeatures?: readonly DriverFeature[];
  },
  handlers: LampHandlers,
) => LampPort;

export const lampsEvents = [
  'lamps.show',
  'lamps.leave',
  'lamps.scheduleRequested',
  'fallback.requested',
  'membership.settled',
  'orders.checked',
  'orders.changed',
  'description.checked',
  'reload.requested',
  'wire.keysChanged',
  'storage.written',
] as const;

const NO_FALLBACK_REASON = 'the lamp driver does not support a fallback cycle; upgrade it';
const BLOCKED_REASON =
  'greens are withheld: an order may be lost, or the district has another description of the intersection, awaits a changeover, or has retired this node';

export const lampsActor = (
  open: OpenLamps,
  digestOf: (value: unknown) => string,
  deliver: Deliver,
  store: VersionedStore,
  records?: RecordSet,
) =>
  fromCallback<BusEvent, NodeInput>(({ input, receive }) => {
    const { id: node, incarnation, intersection } = input;
    if (!intersection) return () => {};
    const neededFeatures = findNeededFeatures(intersection);
    const identity = {
      node,
      incarnation,
      intersection: intersection.id,
      digest: digestOf(intersection),
      ...(neededFeatures.length > 0 && { neededFeatures }),
    };
    /**
     * True once the node has confirmed that no other node uses its id. Lamp commands must wait for
     * this check. Otherwise the driver would see the duplicate node's newer incarnation and reject
     * the original node.
     */
    let isSettled = false;
    /** True once the node knows the operator overrides that apply (`startup.ts`). */
    let hasCheckedOrders = false;
    let allowsGreen = false;
    let ready: Parameters<LampHandlers['ready']>[0] | undefined;
    const inputs = new CabinetInputs((input) => deliver({ type: 'lamps.input', ...input }));
    const emitReady = () => {
      if (!hasCheckedOrders || !ready) return;
      const { boundMs, lacksFlash } = ready;
      deliver({ type: 'lamps.ready', boundMs, ...(lacksFlash && { canOverride: false }) });
      inputs.resendForced();
    };
    const lost: LampHandlers['lost'] = (reason, code) => {
      ready = undefined;
      inputs.clearPhysicalInputs();
      deliver({ type: 'lamps.lost', reason, ...(code && { code }) });
    };
    const armed = (reason?: string) =>
      deliver({ type: 'fallback.checked', ...(reason !== undefined && { reason }) });
    const scheduled = (schedule?: DriverSchedule) =>
      deliver({ type: 'lamps.scheduleReported', ...(schedule && { schedule }) });
    const keys = new DriverKeyReporter(records, deliver);
    const versions = new StoreVersionKeeper(store, deliver, (one) => port.setStoreVersion?.(one));
    const port: LampPort = open(identity, {
      keysStored: keys.onStored,
      armed,
      scheduled,
      ready: (clockSync) => {
        const missing = describeMissingFeatures(
          intersection.id,
          neededFeatures,
          clockSync.features,
        );
        if (missing !== undefined) return lost(missing, 'missingFeatures');
        const lamps = input.mayHaveRealLamps && !ready && identifyLamps(clockSync.features);
        if (lamps) {
          if (lamps.isReal) versions.compare(clockSync.storeVersion);
          const outdated = versions.isOutdated && { isStoreOutdated: true };
          deliver({ type: 'lamps.identified', ...lamps, ...outdated });
        }
        // Even a sequence of all-red would end a dark order that the store has lost.
        if (versions.isOutdated) return;
        ready = clockSync;
        emitReady();
      },
      lost,
      shown: (lamps) => {
        deliver({ type: 'lamps.shown', lamps });
        inputs.onLampsShown(lamps);
      },
      input: (input) => inputs.set(input),
      refused: (reason, code) => deliver({ type: 'lamps.refused', reason, ...(code && { code }) }),
      accepted: (ticket) => deliver({ type: 'lamps.accepted', ticket }),
      outlived: (by) => deliver({ type: 'lamps.outlived', by }),
      compared: ({ needsReload }) => deliver({ type: 'lamps.compared', needsReload }),
    });
    const setFallback = (cycle: FallbackCycle | undefined) => {
      if (!cycle) port.setFallback?.(undefined);
      else if (port.setFallback && ready?.features?.includes('fallback')) port.setFallback(cycle);
      else if (ready) armed(NO_FALLBACK_REASON);
    };
    receive((event) => {
      try {
        versions.onEvent(event);
        if (event.type === 'membership.settled') isSettled = true;
        if (event.type === 'wire.keysChanged') keys.pass(port);
        if (event.type === 'reload.requested') port.allowReload?.();
        if (event.type === 'description.checked') allowsGreen = event.allowsGreen;
        if (event.type === 'orders.checked') {
          hasCheckedOrders = true;
          emitReady();
        }
        if (event.type === 'orders.changed') inputs.setOverrides(event.orders);
        // Do nothing until the node has confirmed that no other node uses its id. Until then it has
        // sent no lamp commands, and a duplicate node must not end the original node's control of
        // the lamps.
        if (event.type === 'lamps.leave' && isSettled) port.leave();
        if (event.type === 'fallback.requested') setFallback(event.cycle);
        if (event.type === 'lamps.scheduleRequested' && !port.requestSchedule?.()) scheduled();
        if (event.type !== 'lamps.show') return;
        const { flash, ticket, boundMs } = event;
        const commandOptions = {
          ...(ticket !== undefined && { ticket }),
          ...(boundMs !== undefined && { boundMs }),
        };
        if (flash) port.flash?.({ ...flash, ...commandOptions });
        else if (allowsGreen) port.show(event);
        else deliver({ type: 'lamps.refused', reason: BLOCKED_REASON });
      } catch (error) {
        // XState runs the cleanup function when an actor stops, but not when it throws.
        port.close();
        throw error;
      }
    });
    return () => port.close();
  });
