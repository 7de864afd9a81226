/** Checks the districts of a city against each other, and names their NATS users and servers. */
import type { District } from '../../../protocol/district/resolved-district.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import { toSubjectToken } from '../subjects.ts';

/** The NATS users of the control centre and of operators. The hub's domain is also `centre`. */
export const CENTRE = 'centre';
export const OPERATOR = 'operator';

export interface Member {
  /** The name in the district file. */
  readonly district: string;
  /** The district's NATS user, server name, JetStream domain and output folder. */
  readonly id: string;
  readonly corridor?: string;
}

export interface Corridor {
  readonly name: string;
  readonly districts: readonly string[];
}

export interface DistrictSource {
  readonly file: string;
  readonly district: Pick<District, 'name'>;
}

/** An id depends only on the district's name, so adding a district changes no other id. */
const deriveId = (district: string): string => {
  const id = toSubjectToken(district).replaceAll('=', '_');
  return [CENTRE, OPERATOR].includes(id.toLowerCase()) || id.startsWith('-')
    ? `district-${id}`
    : id;
};

/** Throws `OperatorError` if two districts collide, or if a corridor does not fit the districts. */
export const listMembers = (
  sources: readonly DistrictSource[],
  corridors: readonly Corridor[],
): Member[] => {
  const names = sources.map(({ district }) => district.name);
  for (const { name, districts } of corridors) {
    const unknown = districts.find((district) => !names.includes(district));
    if (unknown === undefined) continue;
    throw new OperatorError(
      `--corridor ${name} lists "${unknown}", but the districts are ${names.join(', ')}`,
    );
  }
  const files = new Map<string, string>();
  return sources.map(({ file, district: { name: district } }) => {
    const id = deriveId(district);
    // Some file systems ignore letter case.
    const other = files.get(id.toLowerCase());
    if (other !== undefined) {
      throw new OperatorError(
        `${other} and ${file} both get the NATS user ${id}; ` +
          'pass each district once, and give each a different "name"',
      );
    }
    files.set(id.toLowerCase(), file);
    const [corridor, second] = new Set(
      corridors.flatMap(({ name, districts }) => (districts.includes(district) ? [name] : [])),
    );
    if (second !== undefined) {
      throw new OperatorError(
        `${district} is in the corridors ${corridor} and ${second}, but it has only one cycle ` +
          'length; remove it from one of them',
      );
    }
    return { district, id, ...(corridor !== undefined && { corridor }) };
  });
};
