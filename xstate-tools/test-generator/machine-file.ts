/** Maps each machine to its source file. */

/** The subdirectories of `machines/` and the machines in each. */
const MACHINES_BY_DIRECTORY: Readonly<Record<string, readonly string[]>> = {
  'cluster/consensus': [
    'contract',
    'election',
    'electorate',
    'lease',
    'progress',
    'replica',
    'timekeeper',
  ],
  'cluster/keys': ['keys'],
  'cluster/member-lifecycle': ['departure', 'rejoin'],
  'cluster/membership': ['detector', 'genesis', 'membership', 'peer'],
  'district/description': ['description', 'enrolment', 'reload', 'startup'],
  'district/merge': ['merge'],
  'district/operator': ['command'],
  'district/orders': ['calls', 'orders'],
  'district/time-base': ['timebase'],
  'signals/coordination': ['coordination', 'timetable'],
  'signals/fallback': ['fallback'],
  'signals/shared-intersection': ['demand', 'holder', 'schedule', 'witness'],
  'signals/signal-control': ['mode', 'phases'],
  'signals/vehicle-detection': ['arrivals'],
};

/** Returns the path of a machine's source file, relative to the repository root. */
export const fileOfMachine = (name: string): string => {
  const [directory] =
    Object.entries(MACHINES_BY_DIRECTORY).find(([, names]) => names.includes(name)) ?? [];
  return `machines/${directory === undefined ? '' : `${directory}/`}${name}.ts`;
};
