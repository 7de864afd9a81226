/**
 * Reads and validates a district file for a running node, which `background-district.ts` starts this
 * process for. It prints the result in small pieces, one JSON line each, so that the node never
 * parses much at once.
 */
import { readDistrictPieces } from '../files/district-pieces.ts';

for (const piece of readDistrictPieces(process.argv[2] ?? ''))
  process.stdout.write(`${JSON.stringify(piece)}\n`);
