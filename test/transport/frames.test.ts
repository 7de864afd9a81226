/** Tests that frames are reassembled from a stream, however it is split into chunks. */
import { expect, test } from 'vitest';
import { encodeFrame, FrameReader } from '../../transport/frames.ts';
import { FRAME_BYTES_MAX } from '../../transport/transport.ts';
import { bytesOf } from './recording-handlers.ts';

const read = (chunks: readonly Uint8Array[]) => {
  const reader = new FrameReader();
  const frames: string[] = [];
  const onFrame = (frame: Uint8Array) => void frames.push(new TextDecoder().decode(frame));
  return { isReadable: chunks.every((chunk) => reader.read(chunk, onFrame)), frames };
};

test.each([
  { given: ['a\n'], expected: ['a'] },
  { given: ['a\nb\n'], expected: ['a', 'b'] },
  { given: ['a', 'b', 'c\nd'], expected: ['abc'] },
  { given: ['a', '\n', 'b', '\n'], expected: ['a', 'b'] },
  { given: ['\n\n'], expected: ['', ''] },
  { given: ['unfinished'], expected: [] },
])('$given is read as $expected', ({ given, expected }) => {
  expect(read(given.map(bytesOf))).toEqual({ isReadable: true, frames: expected });
});

test('a frame that is split at any byte is reassembled', () => {
  const stream = encodeFrame(bytesOf('{"type":"wave ≥ 48 km/h"}'));
  for (let cut = 0; cut <= stream.length; cut += 1) {
    const { frames } = read([stream.subarray(0, cut), stream.subarray(cut)]);
    expect(frames).toEqual(['{"type":"wave ≥ 48 km/h"}']);
  }
});

test('a frame of the maximum size is read; a longer one is rejected, with or without a delimiter', () => {
  const largest = new Uint8Array(FRAME_BYTES_MAX).fill(0x61);
  expect(read([encodeFrame(largest)]).isReadable).toBe(true);
  expect(read([largest, bytesOf('b\n')]).isReadable).toBe(false);
  expect(read([largest, bytesOf('b')]).isReadable).toBe(false);
  expect(read([encodeFrame(new Uint8Array(FRAME_BYTES_MAX + 1))]).isReadable).toBe(false);
});
