/**
 * Searches for the leader's adjustments, in a process that `search-process.ts` starts. It reads the job
 * as one JSON line, and then each of its intersections as a further line.
 */
import { text } from 'node:stream/consumers';
import { findAdjustments } from '../../../machines/signals/retiming/adjustment-search.ts';

const lines = (await text(process.stdin)).trimEnd().split('\n');
const [job, ...intersections] = lines.map((line) => JSON.parse(line));
process.stdout.write(JSON.stringify(findAdjustments({ ...job, intersections })));
