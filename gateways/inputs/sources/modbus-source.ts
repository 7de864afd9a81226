/**
 * Polls the discrete inputs and coils of one Modbus TCP module. It only reads (function codes 2 and
 * 1). Nearby addresses are read together. If the module rejects such a request, it is bisected, so
 * only the wired addresses need to exist and a wrong one fails alone. After any other error it opens
 * a new connection, because a stream that has lost its framing cannot recover.
 */
import { Socket } from 'node:net';
import modbus from 'jsmodbus';
import { hostClock } from '../../../platform/host-clock.ts';
import { sumOf } from '../../../protocol/arithmetic.ts';
import type { ModbusAddress, ModbusSource } from '../wiring/wiring.ts';
import type { Channel, Failure } from './channel.ts';
import {
  CONNECT_TIMEOUT_MS,
  describeNetworkError,
  erratic,
  offline,
  RECONNECT_DELAY_MS,
  type Source,
} from './source.ts';

const RESPONSE_TIMEOUT_MS = 1000;
/** Two responses of the maximum size. The library buffers without a limit. */
const BYTES_PER_REQUEST_MAX = 520;
/** The position of the unit id in the header of a response. */
const UNIT_OFFSET = 6;
/** Addresses that lie further apart get separate requests, because those between may not exist. */
const ADDRESS_GAP_MAX = 16;
/** The protocol's limit for one request. */
const BITS_PER_REQUEST_MAX = 2000;
/** A module that is polled less often than this, on average, misses vehicles and presses. */
const POLL_INTERVAL_MS_MAX = 200;
const POLLS_AVERAGED = 15;
/** Exception codes 1 to 4 concern one request. Higher ones mean a busy or unreachable module. */
const REQUEST_EXCEPTION_MAX = 4;

/** Channels that one request reads. */
interface Block {
  readonly table: ModbusAddress['table'];
  readonly first: number;
  last: number;
  /** The time before which a rejected address is not requested again. */
  retryAtMs?: number;
  readonly channels: Channel<ModbusAddress>[];
}

const groupIntoBlocks = (channels: readonly Channel<ModbusAddress>[]): Block[] => {
  const blocks: Block[] = [];
  const sorted = channels.toSorted((a, b) => a.wiring.address.address - b.wiring.address.address);
  for (const channel of sorted) {
    const { table, address } = channel.wiring.address;
    const block = blocks.findLast((one) => one.table === table);
    if (
      block &&
      address - block.last <= ADDRESS_GAP_MAX &&
      address - block.first < BITS_PER_REQUEST_MAX
    ) {
      block.last = address;
      block.channels.push(channel);
    } else blocks.push({ table, first: address, last: address, channels: [channel] });
  }
  return blocks;
};

const bisect = ({ first, last, channels }: Block): Block[] => {
  const lower = channels.filter(({ wiring }) => wiring.address.address <= (first + last) / 2);
  return [lower, channels.slice(lower.length)].flatMap(groupIntoBlocks);
};

interface Connection {
  blocks: readonly Block[];
  readonly socket: Socket;
  readonly client: InstanceType<typeof modbus.client.TCP>;
  readonly openedAtMs: number;
  /** Bytes received since the last request. */
  bytes: number;
  /** The unit id in those bytes. The library silently discards a response from another unit. */
  answeredUnit?: number;
  isPolling: boolean;
}

export class ModbusPoller implements Source {
  readonly #source: ModbusSource;
  readonly #channels: readonly Channel<ModbusAddress>[];
  #connection: Connection | undefined;
  #retryAtMs = 0;
  /** The durations of the latest polls. */
  #pollsMs: number[] = [];

  constructor(source: ModbusSource, channels: readonly Channel<ModbusAddress>[]) {
    this.#source = source;
    this.#channels = channels;
  }

  poll(nowMs: number): void {
    const connection = this.#connection;
    if (!connection) {
      if (nowMs >= this.#retryAtMs) this.#connection = this.#connect(nowMs);
    } else if (!connection.socket.connecting) {
      if (!connection.isPolling) void this.#readBlocks(connection, nowMs);
    } else if (nowMs - connection.openedAtMs > CONNECT_TIMEOUT_MS) {
      this.#drop(connection, offline('connection timed out'));
    }
  }

  close(): void {
    this.#connection?.socket.destroy();
    this.#connection = undefined;
  }

  #connect(nowMs: number): Connection {
    const { host, port, unit } = this.#source;
    const socket = new Socket({ noDelay: true });
    const client = new modbus.client.TCP(socket, unit, RESPONSE_TIMEOUT_MS);
    const blocks = groupIntoBlocks(this.#channels);
    const connection: Connection = {
      socket,
      blocks,
      client,
      openedAtMs: nowMs,
      bytes: 0,
      isPolling: false,
    };
    // Wrap the library's listener, to limit its input and to catch what it throws.
    const parsers = socket.listeners('data');
    socket.removeAllListeners('data').on('data', (bytes: Buffer<ArrayBuffer>) => {
      const answeredUnit = bytes[UNIT_OFFSET - connection.bytes];
      if (answeredUnit !== undefined) connection.answeredUnit = answeredUnit;
      connection.bytes += bytes.length;
      if (connection.bytes > BYTES_PER_REQUEST_MAX) {
        this.#drop(connection, erratic('the module floods the connection'));
        return;
      }
      try {
        for (const parse of parsers) parse(bytes);
      } catch {
        this.#drop(connection, erratic('malformed response'));
      }
    });
    socket.on('error', (error) => this.#drop(connection, offline(describeNetworkError(error))));
    socket.on('close', () => this.#drop(connection, offline('the module closed the connection')));
    socket.connect({ host, port });
    return connection;
  }

  async #readBlocks(connection: Connection, startMs: number): Promise<void> {
    connection.isPolling = true;
    for (const block of connection.blocks) {
      if (startMs < (block.retryAtMs ?? startMs)) continue;
      const bits = await this.#read(connection, block);
      if (connection !== this.#connection) return;
      if ('fault' in bits) return this.#drop(connection, bits);
      if ('rejection' in bits) this.#isolate(connection, block, bits.rejection);
      else this.#sample(block, bits);
    }
    this.#pollsMs = [...this.#pollsMs.slice(1 - POLLS_AVERAGED), hostClock.now() - startMs];
    connection.isPolling = false;
  }

  #sample({ first, channels }: Block, bits: ArrayLike<number | boolean>): void {
    const nowMs = hostClock.now();
    for (const channel of channels) {
      if (this.#isSlow()) channel.fail(SLOW, nowMs);
      else channel.sample(Number(bits[channel.wiring.address.address - first]), nowMs);
    }
  }

  #isolate(connection: Connection, block: Block, failure: Failure): void {
    if (block.first < block.last) {
      connection.blocks = connection.blocks.flatMap((one) => (one === block ? bisect(one) : one));
      return;
    }
    const nowMs = hostClock.now();
    block.retryAtMs = nowMs + RECONNECT_DELAY_MS;
    for (const channel of block.channels) channel.fail(failure, nowMs);
  }

  #isSlow(): boolean {
    return sumOf(this.#pollsMs) > POLLS_AVERAGED * POLL_INTERVAL_MS_MAX;
  }

  async #read(connection: Connection, { table, first, last }: Block) {
    const { client } = connection;
    const count = last - first + 1;
    connection.bytes = 0;
    try {
      const { response } = await (table === 'coil'
        ? client.readCoils(first, count)
        : client.readDiscreteInputs(first, count));
      const bits = response.body.valuesAsArray;
      return bits.length >= count ? bits : erratic('malformed response: too few values');
    } catch (error) {
      if (!modbus.errors.isUserRequestError(error)) return erratic('malformed response');
      if (error.err === 'Timeout') return this.#explainTimeout(connection);
      if (error.err === 'Offline') return offline('the module closed the connection');
      if (error.err !== 'ModbusException') return erratic('malformed response');
      const failure = offline(`cannot read ${table}s ${first} to ${last}: ${error.message}`);
      const body = error.response?.body;
      const isRejected =
        body instanceof modbus.responses.ExceptionResponseBody &&
        body.code <= REQUEST_EXCEPTION_MAX;
      return isRejected ? { rejection: failure } : failure;
    }
  }

  #explainTimeout({ answeredUnit, bytes }: Connection): Failure {
    const { unit } = this.#source;
    if (bytes === 0) return offline(`no response for ${RESPONSE_TIMEOUT_MS} ms`);
    if (bytes <= UNIT_OFFSET || answeredUnit === unit) return erratic('malformed response');
    return offline(
      `the module answers as unit ${answeredUnit} instead of ${unit}; check the source’s unit`,
    );
  }

  #drop(connection: Connection, failure: Failure): void {
    if (connection !== this.#connection) return;
    this.close();
    const nowMs = hostClock.now();
    this.#retryAtMs = nowMs + RECONNECT_DELAY_MS;
    for (const channel of this.#channels) channel.fail(failure, nowMs);
  }
}

const SLOW = offline(`the module takes more than ${POLL_INTERVAL_MS_MAX} ms to respond`);
