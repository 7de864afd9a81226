/** The cluster timing of a traffic study is valid, and leaves the signals alone. */
import { describe, expect, it } from 'vitest';
import { checkTiming } from '../../../protocol/cluster/timing.ts';
import { createDistrict } from '../../../simulation/district/generated-district.ts';
import { withStudyTiming } from '../../../simulation/district/study-timing.ts';

describe('withStudyTiming', () => {
  const district = createDistrict(4);

  it('slows the heartbeats, and keeps a valid timing and the times that affect signals', () => {
    const { timing } = withStudyTiming(district);
    expect(checkTiming(timing)).toEqual([]);
    expect(timing.beatMs).toBeGreaterThan(district.timing.beatMs);
    const { sequenceLeadMs, startUpRedMs } = district.timing;
    expect(timing).toMatchObject({ sequenceLeadMs, startUpRedMs });
  });

  it('turns off the fallback cycle, which no node needs without a fault', () => {
    expect(withStudyTiming({ ...district, fallbackCycle: true }).fallbackCycle).toBe(false);
  });

  it('leaves a district with a shared intersection unchanged', () => {
    const intersections = district.intersections.map((one) => ({ ...one, nodes: {} }));
    const shared = { ...district, intersections };
    expect(withStudyTiming(shared)).toBe(shared);
  });
});
