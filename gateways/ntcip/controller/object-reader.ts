/**
 * Reads any number of objects from an agent that may limit the size of a request. After "too big",
 * it halves all further requests. In SNMP version 1 a single missing object fails a whole request,
 * so such a request is bisected until the missing objects are known.
 */
import { type Failure, type Session, splitIntoBatches, type Value } from './session.ts';

/** Keeps a response within one Ethernet frame. */
const BATCH_SIZE_MAX = 48;
/** Maximum number of batches that one `read` works on at a time. */
const CONCURRENT_REQUESTS_MAX = 16;

export interface ReadResult {
  /** An object that the agent lacks maps to undefined. An unanswered one has no entry. */
  readonly values: Map<string, Value | undefined>;
  failure?: Failure;
}

export class ObjectReader {
  readonly #session: Pick<Session, 'get'>;
  #batchSize: number;

  constructor(session: Pick<Session, 'get'>, batchSize = BATCH_SIZE_MAX) {
    this.#session = session;
    this.#batchSize = batchSize;
  }

  /** The number of objects that the agent accepts in one request, as far as is known. */
  get batchSize(): number {
    return this.#batchSize;
  }

  /** Reads objects in order. A request that times out is sent up to `attempts` times. */
  async read(oids: readonly string[], attempts = 1): Promise<ReadResult> {
    const result: ReadResult = { values: new Map() };
    const batches = splitIntoBatches(oids, this.#batchSize);
    const work = async () => {
      for (let batch = batches.shift(); batch; batch = batches.shift()) {
        if (!(await this.#readBatch(batch, attempts, result))) return;
      }
    };
    const length = Math.min(batches.length, CONCURRENT_REQUESTS_MAX);
    await Promise.all(Array.from({ length }, work));
    return result;
  }

  /** Adds the values of one batch to `result`. Returns false if a request failed. */
  async #readBatch(oids: string[], attempts: number, result: ReadResult): Promise<boolean> {
    const response = await this.#session.get(oids);
    if (!('error' in response)) {
      for (const [k, oid] of oids.entries()) result.values.set(oid, response[k]);
      return true;
    }
    const { error } = response;
    if (error === 'timeout' && attempts > 1) return this.#readBatch(oids, attempts - 1, result);
    if ((error === 'tooBig' || error === 'noSuchName') && oids.length > 1) {
      const half = Math.ceil(oids.length / 2);
      if (error === 'tooBig') this.#batchSize = Math.min(this.#batchSize, half);
      const parts = splitIntoBatches(oids, half).map((part) =>
        this.#readBatch(part, attempts, result),
      );
      return (await Promise.all(parts)).every(Boolean);
    }
    if (error === 'noSuchName') for (const oid of oids) result.values.set(oid, undefined);
    else result.failure = response;
    return error === 'noSuchName';
  }
}
