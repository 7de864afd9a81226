/** The disk job with which a lamp driver reads its intersection from a district file. */
import type { Intersection } from '../../../protocol/district/district.ts';
import { enqueueDiskTask } from '../../io/disk-job.ts';

export interface IntersectionJob {
  readonly kind: 'readIntersection';
  readonly file: string;
  readonly id: string;
  readonly installed?: Intersection;
}

/** Resolves to the description as JSON. The parser is loaded on demand, because few drivers need it. */
export const runIntersectionJob = ({ file, id, installed }: IntersectionJob): Promise<string> =>
  enqueueDiskTask(async () => {
    const { readIntersection } = await import('../files/intersection-file.ts');
    return JSON.stringify(readIntersection(file, id, installed));
  });
