/** Encodes a period of a cabinet's event log for the node, which sends it to an observer. */
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import type { ReadExcerpt } from '../../actors/district/io/event-log.ts';
import { openExcerpt } from '../../formats/event-log/files/cabinet-excerpt.ts';
import { StartOffsets } from '../../formats/event-log/files/start-offset.ts';
import {
  createEventFormatter,
  type ExcerptHeader,
} from '../../formats/event-log/recording/excerpt.ts';
import { listDetectors } from '../../formats/event-log/writing/detectors-text.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { EXCERPT_CHARS_MAX } from '../../protocol/district/events/event-log-messages.ts';
import { numbersOf } from '../../protocol/district/numbers.ts';
import type { District } from '../../protocol/district/resolved-district.ts';

const BYTES_MAX = (EXCERPT_CHARS_MAX / 4) * 3;

interface ReaderOptions {
  readonly district: District;
  readonly intersection: Intersection;
  readonly folder: string;
  /** False if a controller of another make numbers the detectors. */
  readonly hasDefaultChannels: boolean;
}

export const createExcerptReader = (options: ReaderOptions): ReadExcerpt => {
  const { district, intersection, folder } = options;
  const startOffsets = new StartOffsets();
  const own = numbersOf(district).intersections.get(intersection.id);
  const numbers = {
    groups: [...(own?.groups ?? [])],
    preemptions: [...(own?.preemptions ?? [])],
    detectors: listDetectors(district, intersection, options),
  };
  return async ({ fromMs, toMs, isSequel }, signal) => {
    const header: ExcerptHeader = { nowMs: Date.now(), ...(!isSequel && numbers) };
    const request = { fromMs, toMs, isSequel, startOffsets, signal };
    const batches = await openExcerpt(folder, intersection.id, request).catch((error) => {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    });
    if (!batches) return { problem: 'noLog' };
    const format = createEventFormatter();
    const chunks: Buffer[] = [];
    let bytes = 0;
    // zlib compresses in the thread pool.
    await pipeline(
      async function* () {
        yield `${JSON.stringify(header)}\n`;
        for await (const events of batches) {
          if (bytes > BYTES_MAX) return;
          yield format(events);
        }
      },
      createGzip(),
      async (compressed: AsyncIterable<Buffer>) => {
        for await (const chunk of compressed) {
          chunks.push(chunk);
          bytes += chunk.length;
        }
      },
    );
    if (bytes > BYTES_MAX) return { problem: 'tooLarge' };
    return { text: Buffer.concat(chunks).toString('base64') };
  };
};
