/** Checks that unchanged district files keep the digests that their releases computed. */
import { expect, test } from 'vitest';
import { digestOf } from '../../protocol/digest.ts';
import { readDistrict } from '../../runtime/district/files/district-file.ts';
import { releasedFile } from './releases.ts';

const ARTERIAL = [
  '2a6d038f91de47f6',
  '1a286b1dc9958093',
  '63541928c3f214f0',
  'c435a0f698d474e4',
  '9f34f497be5d972d',
  'bce122425103102f',
];

test.each([
  ...['98450e7', '29cc434', '9f78aa0'].flatMap((release) => [
    { release, file: 'arterial.json', digests: ARTERIAL },
    { release, file: 'shared.json', digests: ['68e86eac5fc01a4a'] },
  ]),
  { release: '98450e7', file: 'example/district.json', digests: ['b3d58cbc07924bdc'] },
  {
    release: '9f78aa0',
    file: 'arterial-changed.json',
    digests: ARTERIAL.with(1, 'f473e29924f23eea'),
  },
  ...[
    '9a29bca',
    'b24fcc5',
    '9414486',
    'ca671f8',
    '6a6060a',
    '030498f',
    '7eb4491',
    '3d23667',
    'abded2e',
  ].flatMap((release) => [
    {
      release,
      file: 'arterial.json',
      digests: [
        'baf865ca7ed88a48',
        '6eb287237f6e28f5',
        'd6130a0ae34533c8',
        'f817a439988b4d13',
        '6e8bd0a68fdbf88b',
        '3c398f63e5991e53',
      ],
    },
    { release, file: 'shared.json', digests: ['6a32b6d478256a9e'] },
  ]),
])('$file of $release keeps its digests', ({ release, file, digests }) => {
  const { intersections } = readDistrict(releasedFile(release, file));
  expect(intersections.map((one) => digestOf(one))).toEqual(digests);
});
