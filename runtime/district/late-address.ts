/**
 * Lets a node start before its host has its address. A network manager assigns no address to a link
 * without a carrier, so this is how a cabinet boots while its switch is off. No socket is bound until
 * the address appears.
 */
import type { Store } from '../../actors/district/io/store.ts';
import { recoverDescription } from '../../machines/district/description/description-choice.ts';
import { intersectionOf, nodesOf } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { formatAddresses, isAssigned } from '../../transport/host-addresses.ts';
import type {
  Address,
  Handlers,
  Port,
  RecipientFilter,
  Transport,
} from '../../transport/transport.ts';
import { UnavailableError } from '../files/operator-error.ts';
import { retryUntilAvailable } from '../start-up-retry.ts';

/**
 * True if a node may run its signals before it has listened for its district. Any other node may be
 * a replacement board, which knows neither the agreed description nor the overrides. The log of a
 * board that has only run alone, as on a bench, is not its district's. Once its wait has been ended,
 * a node needs no peer, and so no address either.
 */
export const canRunCutOff = (
  district: District,
  node: string,
  { id: store, recovered }: Pick<Store, 'id' | 'recovered'>,
): boolean => {
  if (district.intersections.flatMap(nodesOf).every((other) => other === node)) return true;
  // A node that moves to another cluster keeps its commands, but has no log yet.
  if (recovered.carried || recovered.loss === 'accepted') return true;
  const file = intersectionOf(district, node);
  return !!file && recoverDescription(recovered.log, file, { node, store }).doubt === undefined;
};

export interface LateAddressOptions {
  /** The host's address, and the first TCP port that the transport tries. */
  readonly address: Address;
  /** What the transport's port will say once it is open. */
  readonly isUnicast?: boolean;
  /**
   * If true, the transport opens at once and loses every message until the address appears.
   * Otherwise it opens only then, and the node's discovery timeout starts with it.
   */
  readonly runsCutOff: boolean;
  /** Called if a node that ran cut off cannot listen at `address`. It must then restart. */
  readonly onAddressTaken: () => void;
  /** Reports whether the missing address keeps the node from starting. */
  readonly onBlocked?: (isBlocked: boolean) => void;
  readonly report: (message: string) => void;
  /** Checks whether the host has an address. Defaults to asking the kernel. */
  readonly isAssigned?: (host: string) => Promise<boolean>;
  /** Ends the wait. */
  readonly signal: AbortSignal;
}

/** Wraps the transport of a node, so that a missing address is waited for instead of being fatal. */
export const withLateAddress = (transport: Transport, options: LateAddressOptions): Transport => ({
  open: (handlers) =>
    new Promise((resolve, reject) => {
      const { address, runsCutOff, onAddressTaken, report, signal } = options;
      const consequence = runsCutOff ? 'runs without its network' : 'shows no green';
      let cutOff: CutOffPort | undefined;
      let hasWaited = false;
      const reportBlocked = (isBlocked: boolean) => {
        if (!signal.aborted) options.onBlocked?.(isBlocked);
      };
      const onUnavailable = (cause: string) => {
        report(`${cause}; the node ${consequence} until the address appears`);
        hasWaited = true;
        if (!runsCutOff) return reportBlocked(true);
        cutOff ??= new CutOffPort(options, handlers);
        resolve(cutOff);
      };
      const open = async () => {
        if (!(await (options.isAssigned ?? isAssigned)(address.host)))
          throw createMissingAddressError(address.host);
        reportBlocked(false);
        if (hasWaited) report(`the address ${address.host} has appeared`);
        return transport.open(handlers);
      };
      const onOpened = async (port: Port | undefined) => {
        if (!port) return;
        if (!cutOff) return resolve(port);
        if (cutOff.attach(port)) return;
        await port.close();
        onFailed(new Error(`another process has taken the TCP port ${address.port}`));
      };
      const onFailed = (error: Error) => {
        if (!cutOff) return reject(error);
        if (cutOff.isClosed) return;
        report(`${error.message}; restarting`);
        onAddressTaken();
      };
      retryUntilAvailable(open, { onUnavailable, signal }).then(onOpened, onFailed);
    }),
});

const createMissingAddressError = (host: string): UnavailableError =>
  new UnavailableError(
    `no interface of this host has the address ${host} (available addresses: ` +
      `${formatAddresses() || 'none'}): check the cable and --interface`,
  );

/** Behaves like a port whose cable is unplugged, until the real port is attached. */
class CutOffPort implements Port {
  readonly address: Address;
  readonly isUnicast: boolean;
  isClosed = false;
  readonly #handlers: Handlers;
  #port: Port | undefined;

  constructor({ address, isUnicast = false }: LateAddressOptions, handlers: Handlers) {
    this.address = address;
    this.isUnicast = isUnicast;
    this.#handlers = handlers;
  }

  /** Returns false if the port is of no use, because the machines announce another number. */
  attach(port: Port): boolean {
    if (this.isClosed || port.address.port !== this.address.port) return false;
    this.#port = port;
    return true;
  }

  sendAll(bytes: Uint8Array, isDroppable?: boolean, isRecipient?: RecipientFilter): void {
    this.#port?.sendAll(bytes, isDroppable, isRecipient);
  }

  countUnacknowledged(to: Address): number {
    return this.#port?.countUnacknowledged?.(to) ?? 0;
  }

  sendOne(to: Address, bytes: Uint8Array, isDroppable?: boolean): void {
    if (this.#port) this.#port.sendOne(to, bytes, isDroppable);
    else setImmediate(() => this.isClosed || this.#handlers.lost(to, 'unreachable'));
  }

  async close(): Promise<void> {
    this.isClosed = true;
    await this.#port?.close();
  }
}
