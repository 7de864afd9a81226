/**
 * Queue sizes and timeouts of the transports, each with its trade-off. They are not part of the
 * cluster configuration, because nodes with different limits can still reach consensus.
 */

/**
 * Maximum number of bytes queued for one destination. If it is too low, a chunked snapshot
 * overflows the queue; if it is too high, a peer that stops reading wastes memory.
 */
export const QUEUE_BYTES_MAX = 8 * 1024 * 1024;

/**
 * The part of the send queue that low-priority (droppable) messages may use. The rest is reserved
 * for high-priority messages.
 */
export const DROPPABLE_QUEUE_BYTES_MAX = QUEUE_BYTES_MAX / 2;

/**
 * Limits on the number of datagrams that have been passed to the kernel but not yet sent. One limit
 * applies to low-priority datagrams and the other to all datagrams. If the limits are too low,
 * datagrams are lost during bursts. If they are too high, memory is wasted when the network card
 * stalls.
 */
export const PENDING_DROPPABLE_DATAGRAMS_MAX = 2_048;
export const PENDING_DATAGRAMS_MAX = 8_192;

/**
 * Maximum number of incoming connections, and separately of outgoing connections. A district with
 * hundreds of nodes stays well below this limit.
 */
export const CONNECTIONS_MAX = 1024;

/**
 * Maximum number of incoming connections from one host. If it is too low, many nodes on one machine
 * cannot all connect; if it is too high, a single attacker can exhaust all connections.
 */
export const CONNECTIONS_PER_HOST_MAX = 256;

/**
 * Timeout for a connection attempt. It allows for a retransmission of the first packet, or for the
 * queue of a narrow link, where a new attempt would only wait in the same queue.
 */
export const CONNECT_TIMEOUT_MS = 3000;

/** Timeout for the TLS handshake, in which both peers prove their keys. It takes two round trips. */
export const HANDSHAKE_TIMEOUT_MS = 6000;

/**
 * Acknowledgement timeout for a frame, after which its connection is closed. If it is too low, a
 * busy peer loses connections; if it is too high, TCP retransmission backoff delays recovery after
 * a partition heals.
 */
export const ACK_TIMEOUT_MS = 3000;

/**
 * Shortest interval between two acknowledgements on a connection. The frames in between share the
 * next one, because each costs both ends a system call and wakes the sender.
 */
export const ACK_INTERVAL_MS = 10;

/** The bytes that a frame is expected to advance each second, even on a narrow link that is shared. */
const TRANSFER_BYTES_PER_S_MIN = 4096;

/** Returns the time, in whole seconds, by which a long frame extends its acknowledgement timeout. */
export const computeTransferMs = (frameBytes: number): number =>
  1000 * Math.floor(frameBytes / TRANSFER_BYTES_PER_S_MIN);

/**
 * Timeout for the first frame on a new connection. Nodes connect only when they have something to
 * send.
 */
export const FIRST_FRAME_TIMEOUT_MS = 10_000;

/**
 * Maximum number of acknowledgement bytes queued for a peer that sends frames but does not read.
 */
export const ACK_QUEUE_BYTES_MAX = 65_536;

/**
 * Idle time before the kernel sends TCP keep-alive probes. Without them, connections from hosts
 * that have disappeared would accumulate. Most connections are idle at rest, so the probes are rare,
 * but frequent enough for a firewall that forgets a connection after a few minutes.
 */
export const KEEP_ALIVE_MS = 120_000;

/**
 * Maximum time that `close` waits for queued messages to be sent. A longer wait would delay the
 * restart after a clean shutdown.
 */
export const FLUSH_TIMEOUT_MS = 300;

/** Interval at which the multicast group membership is renewed. */
export const REJOIN_INTERVAL_MS = 1000;

/**
 * Minimum interval between two log messages of the same kind, for errors that untrusted peers can
 * trigger at will.
 */
export const LOG_THROTTLE_INTERVAL_MS = 10_000;

/** Maximum number of consecutive TCP ports that the listener tries to bind. */
export const PORT_TRIES_MAX = 1000;

/**
 * Size of the UDP buffers requested from the kernel. The default receive buffer drops bursts above
 * 20,000 datagrams per second. Datagrams for unreachable hosts wait in the send buffer during
 * address resolution, where they must not displace those for other peers.
 */
export const SOCKET_BUFFER_BYTES = 4 * 1024 * 1024;
