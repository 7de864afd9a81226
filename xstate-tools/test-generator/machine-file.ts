/** Maps each machine to its source file. */

/** The subdirectories of `machines/` and the machines in each. */
const MACHINES_BY_DIRECTORY: Readonly<Record<string, readonly string[]>> = {
  consensus: ['contract', 'election', 'electorate', 'lease', 'progress', 'replica', 'timekeeper'],
  coordination: ['coordination', 'timetable'],
  description: ['description', 'enrolment', 'reload', 'startup'],
  fallback: ['fallback'],
  keys: ['keys'],
  operator: ['command'],
  orders: ['calls', 'orders'],
  'member-lifecycle': ['departure', 'rejoin'],
  membership: ['detector', 'genesis', 'membership'],
  merge: ['merge'],
  'shared-intersection': ['demand', 'holder', 'schedule', 'witness'],
  'signal-control': ['mode', 'phases'],
  'time-base': ['timebase'],
  'vehicle-detection': ['arrivals'],
};

/** Returns the path of a machine's source file, relative to the repository root. */
export const fileOfMachine = (name: string): string => {
  const [directory] =
    Object.entries(MACHINES_BY_DIRECTORY).find(([, names]) => names.includes(name)) ?? [];
  return `machines/${directory === undefined ? '' : `${directory}/`}${name}.ts`;
};
