/** Tests the syntax of `--detection`. */
import { expect, test } from 'vitest';
import {
  formatDetection,
  parseDetection,
} from '../../../../studies/drive/detection/detection-spec.ts';

test.each([
  ['loops', 'loops'],
  ['existing+advance, dead=1', 'existing+advance,dead=1'],
  ['loops,missed=10%,stop-line-only', 'loops,stop-line-only,missed=10%'],
  ['vehicles, latency=2, range=80, connected=2.5%', 'vehicles,range=80,latency=2,connected=2.5%'],
  ['lanes,dead=approach,stuck=2,false=20/h', 'lanes,false=20/h,dead=approach,stuck=2'],
  ['loops,dead=lane:x1/a:b=c_0', 'loops,dead=lane:x1/a:b=c_0'],
])('%s has the canonical form %s', (text, canonical) => {
  expect(formatDetection(parseDetection(text))).toBe(canonical);
  expect(parseDetection(canonical)).toEqual(parseDetection(text));
});

test.each([
  ['radar', 'must be one of loops, lanes, vehicles'],
  ['loops,', 'is not a detection modifier'],
  ['loops,missed=0.1', 'such as missed=10%'],
  ['loops,missed=101%', 'from 0% to 100%'],
  ['loops,latency=', 'from 0 to 30'],
  ['loops,range=80,range=90', 'range is given twice'],
  ['lanes,stop-line-only', 'requires loops'],
  ['loops,connected=5%', 'requires vehicles'],
  ['loops,dead=-1', 'needs a number of sensors'],
  ['loops,stuck=group:', 'needs a number of sensors'],
])('%s is rejected: %s', (text, message) => {
  expect(() => parseDetection(text)).toThrow(message);
});
