/**
 * Assigns a detector channel to each loop: its lane's channel in the district file, or else a free
 * channel.
 */
import type { Reading } from '../../../protocol/cabinet/sensor-readings.ts';
import { NUMBER_MAX } from '../../../protocol/district/number-limits.ts';
import type { IntersectionNumbers } from '../../../protocol/district/numbers.ts';

export interface DetectorChannels {
  /** Assigns a channel to each loop in the readings that does not have one yet. */
  readonly assign: (readings: readonly Reading[]) => void;
  /** Returns the channel of a loop, or undefined if there are more loops than channels. */
  readonly channelOf: (loop: string) => number | undefined;
}

export const createDetectorChannels = ({
  stopLines,
  advances,
}: Pick<IntersectionNumbers, 'stopLines' | 'advances'>): DetectorChannels => {
  const configured = new Set([...stopLines.values(), ...advances.values()]);
  const channels = new Map<string, number>();
  const taken = new Set<number>();
  const freeChannel = (): number => {
    let channel = 1;
    while (configured.has(channel) || taken.has(channel)) channel += 1;
    return channel;
  };
  return {
    channelOf: (loop) => channels.get(loop),
    assign: (readings) => {
      for (const reading of readings) {
        if (reading.kind !== 'loop' || channels.has(reading.loop)) continue;
        const own = (reading.place === 'stopLine' ? stopLines : advances).get(
          reading.lanes[0] ?? '',
        );
        // Use a free channel if the district file defines no channel for this loop, or if another
        // loop already has that channel.
        const channel = own === undefined || taken.has(own) ? freeChannel() : own;
        if (channel > NUMBER_MAX) continue;
        taken.add(channel);
        channels.set(reading.loop, channel);
      }
    },
  };
};
