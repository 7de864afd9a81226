/** The options of `runNode`. */

import type { Clock } from '../../../actors/bus/clock.ts';
import type { OpenLamps } from '../../../actors/district/io/lamps.ts';
import type { OpenSensors } from '../../../actors/district/io/sensors.ts';
import type { Store } from '../../../actors/district/io/store.ts';
import type { GreenwaveNode, NodeOptions } from '../../../actors/district/node/node.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import type { Transport } from '../../../transport/transport.ts';
import type { ConnectionOptions, ExitReason, NodeHandle } from '../../host/node-host.ts';
import type { KeyOptions } from '../../keys/keyring.ts';

/** Options for {@link runNode}. The defaults match those of `greenwave node`. */
export interface RunNodeOptions extends KeyOptions, ConnectionOptions {
  /** The district that the node belongs to. */
  readonly district: District;
  /** The path of the district file. If set, the node follows changes to its intersection there. */
  readonly file?: string;
  /** A known problem of `file`. It raises `descriptionDiffers` until the file is corrected. */
  readonly fileProblem?: string | undefined;
  /** The node's id, which must appear in the district. */
  readonly id: string;
  /**
   * The IPv4 address of the network interface to use. Defaults to 127.0.0.1. A non-loopback address
   * requires `keyFile` or `insecure`. If the host does not have the address yet, the node waits for
   * it. Meanwhile it runs its signals only if its store has the district's log, if the
   * district has no other node, or if a technician has ended its wait.
   */
  readonly interface?: string;
  /**
   * The directory of the node's store. Defaults to one for this district and node in the user's state
   * directory. With `false`, the node loses its state when the process exits, and rejoins as a new voter.
   */
  readonly data?: string | false;
  /**
   * If true, the node offers no file and shows no green until it has once compared its file with the
   * running district, and never bootstraps a cluster. Set it if several new boards start together,
   * which would otherwise form a district of their own.
   */
  readonly waitForDistrict?: boolean;
  /**
   * Connects the node to its lamps. By default, the node connects to the lamp driver (`runLamps` or
   * `greenwave lamps`) on the intersection's socket, and retries until the driver is available.
   * Real lamps require `keyFile` or `insecure`.
   */
  readonly lamps?: OpenLamps;
  /**
   * Connects the node to its sensors. By default, the node uses the intersection's sensor socket,
   * if it exists.
   */
  readonly sensors?: OpenSensors;
  /**
   * If true, a silent sensor socket is a failure from the start. By default, it is one only if sensors
   * have reported before, which the node remembers in `data`, or if `INTERSECTION.wiring.json` lies
   * beside `file`.
   */
  readonly expectSensors?: boolean;
  /** Replaces the stage controller, for an intersection with an external signal controller. */
  readonly signalControl?: NodeOptions['signalControl'];
  /** Features that the node's cabinet lacks. The district refuses commands that need them. */
  readonly lacks?: NodeOptions['lacks'];
  /** Reads the cabinet's event log for observers. Without it, the node serves no event log. */
  readonly readEventLog?: NodeOptions['readEventLog'];
  /** Called with each journal line. */
  readonly journal?: (line: JournalLine) => void;
  /** If true, the journal includes message payloads. */
  readonly hasContents?: boolean;
  /** Called before each incarnation starts, so that you can subscribe to its events. */
  readonly began?: (node: GreenwaveNode, store: Store) => void;
  /**
   * Called when the node exits without a call to `stop`. Its lamps are left at red. You must still
   * call `stop` to release the node's resources.
   */
  readonly ended: (end: ExitReason) => void;
  /** The node's clock. Defaults to the host's clock. */
  readonly clock?: Clock;
  /** Wraps the node's transport. Called again each time the node restarts. */
  readonly through?: (transport: Transport) => Transport;
  /** The WebSocket URL of an inspector to which the node streams its statecharts. */
  readonly inspect?: string;
}

/** A handle to a node from `runNode` or `joinCluster`. It stays valid across incarnations. */
export type RunningNode = NodeHandle<GreenwaveNode>;
