/**
 * The interface between Greenwave and a network. Multicast messages are best-effort and unordered;
 * unicast messages arrive in order for the lifetime of a connection. Transports never inspect the
 * payload.
 *
 * Buffers are passed without copying. A sender must not modify a buffer after sending it, and a
 * receiver must neither modify nor retain one, because other receivers may share it.
 */

/**
 * The address at which a node accepts unicast messages. `host` is always an IP address, never a
 * host name, so that sending never waits for DNS.
 */
export interface Address {
  readonly host: string;
  readonly port: number;
}

export const formatAddress = ({ host, port }: Address): string => `${host}:${port}`;

/**
 * The origin of a received message: the delivery method (multicast or unicast) and the sender's IP
 * address. The `via` field is `all` for multicast and `one` for unicast.
 */
export interface Origin {
  readonly via: 'all' | 'one';
  readonly host: string;
}

/**
 * The reason why a unicast message was not delivered.
 *
 * - `reset`: the peer's process exited or closed the connection.
 * - `refused`: the peer's host responded, but no process is listening on the port.
 * - `unreachable`: the peer timed out, or there is no route to it.
 * - `overflow`: the send queue for the peer is full.
 */
export type Loss = 'reset' | 'refused' | 'unreachable' | 'overflow';

/**
 * The callbacks of a transport endpoint. They are never called synchronously from `open` or a send
 * method, and never after `close`.
 */
export interface Handlers {
  /**
   * Called once for each received message.
   *
   * @param bytes - The message. The handler must not modify or retain the buffer.
   * @param origin - The sender's address and the delivery method.
   */
  heard(bytes: Uint8Array, origin: Origin): void;
  /**
   * Called when a connection is lost or cannot be established. The messages queued for that peer
   * are dropped, and the next send reconnects.
   *
   * @param to - The peer's address.
   * @param reason - The cause of the failure.
   */
  lost(to: Address, reason: Loss): void;
  /**
   * Called with a diagnostic message for the operator, for example when a socket has failed and is
   * being reopened.
   *
   * @param message - A human-readable description.
   */
  troubled(message: string): void;
  /**
   * Called if the transport itself keeps rejecting a host for its key, so that no message of that
   * host reaches `heard`.
   */
  onKeyRejected?(host: string): void;
}

/**
 * A network that a node can join. Use `udpTcp`, or implement this interface for another kind of
 * network.
 */
export interface Transport {
  /**
   * Joins the network.
   *
   * @param handlers - The callbacks for received messages, lost connections and errors.
   * @returns The open port. The promise rejects with a descriptive error if the network cannot be
   * joined.
   */
  open(handlers: Handlers): Promise<Port>;
}

/** Decides whether a peer needs a broadcast. */
export type RecipientFilter = (peer: { readonly address: Address }) => boolean;

/**
 * A node's endpoint on the network. Delivery failures are reported through the handlers. The send
 * methods throw only assertion errors, for invalid messages.
 */
export interface Port {
  /** The address at which this node listens, and which it announces to its peers. */
  readonly address: Address;
  /** True if `sendAll` sends a copy to each peer, so that a broadcast costs more with more peers. */
  readonly isUnicast?: boolean;
  /**
   * Multicasts a message to all nodes on the network, possibly including this one.
   *
   * @param bytes - The message, at most `DATAGRAM_BYTES_MAX` (1,400) bytes long.
   * @param isDroppable - If true, the message is among the first to be dropped under congestion.
   * Such drops are not reported.
   * @param isRecipient - A port with `isUnicast` may skip the peers for which this returns false.
   */
  sendAll(bytes: Uint8Array, isDroppable?: boolean, isRecipient?: RecipientFilter): void;
  /**
   * Sends a message to one node, connecting first if necessary. Delivery failures are reported
   * through `lost`.
   *
   * @param to - The peer's address.
   * @param bytes - The message, at most `FRAME_BYTES_MAX` (256 KiB) long. It must not contain a
   * newline, which is the frame delimiter.
   * @param isDroppable - If true, the message may be dropped without notice to leave room for other
   * messages.
   */
  sendOne(to: Address, bytes: Uint8Array, isDroppable?: boolean): void;
  /**
   * Returns how many of the latest messages to one node are neither acknowledged nor lost. With this
   * method, a node does not repeat a message that is still in flight, which a narrow link needs.
   *
   * @param to - The peer's address.
   */
  countUnacknowledged?(to: Address): number;
  /**
   * Calls `run` at the end of this turn of the event loop. With this method, a node holds a message
   * until then if its next one may replace it.
   */
  defer?(run: () => void): void;
  /** Flushes the queued messages, subject to a short timeout, and then closes all sockets. */
  close(): Promise<void>;
}

/** Maximum size of a datagram. It fits in an Ethernet frame with room for tunnel headers. */
export const DATAGRAM_BYTES_MAX = 1400;
/**
 * Maximum size of a unicast message. It is large enough for the description of a large intersection
 * or one chunk of a snapshot.
 */
export const FRAME_BYTES_MAX = 262_144;

/** Pre-shared keys for TLS connections, looked up by PSK identity (RFC 8446, section 2.2). */
export interface SharedKeys {
  readonly current: { readonly identity: string; readonly psk: Uint8Array };
  of(identity: string): Uint8Array | undefined;
  /** If set, peers may also authenticate with keys of their own. */
  readonly holders?: HolderLinkKeys;
}

/**
 * The key of this process and the public keys of its peers, in a district where each holder has a
 * key of its own. All of it can change while a transport is open.
 */
export interface HolderLinkKeys {
  /** False if there is no pre-shared key, or it is disabled. `SharedKeys.current` is then not read. */
  readonly acceptsSharedKey: boolean;
  /** The id of this process's key and its Ed25519 private key in PEM. Undefined without a grant. */
  readonly own: { readonly id: string; readonly privateKeyPem: string } | undefined;
  /** Returns true if a public key (base64url) or key id has a grant and is not revoked. */
  isValid(key: string): boolean;
  sign(text: string): string;
  /** Returns true if the key with this id is valid and has signed the text. */
  verify(text: string, signature: string, keyId: string): boolean;
  /** Returns the datagrams that carry this process's grants to a peer that lacks them. */
  introductions(): readonly Uint8Array[];
  /** Returns the datagrams that tell the holder of a key id that it is revoked. None if it is not. */
  revocationNotices?(keyId: string): readonly Uint8Array[];
  isIntroduction(bytes: Uint8Array): boolean;
  /** Takes the grant from a peer's introduction. An invalid one changes nothing. */
  learn(bytes: Uint8Array): void;
  /** Calls `listener` when a key may have become invalid. Returns a function that ends this. */
  onChange(listener: () => void): () => void;
}

/** Maximum number of introductions of one holder: its administrator's grant and its own. */
export const INTRODUCTIONS_MAX = 2;

/** Returns true if peers may authenticate with the pre-shared key. */
export const acceptsSharedKey = ({ holders }: SharedKeys): boolean =>
  holders?.acceptsSharedKey ?? true;
