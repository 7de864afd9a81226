/** Finds out briefly which nodes of a district are running, without joining it. */
import { setTimeout as wait } from 'node:timers/promises';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { computeStatus, type DistrictStatus } from './district-status.ts';
import { openSurvey, type SurveyOptions } from './status-survey.ts';

const POLL_INTERVAL_MS = 50;
/** The request is repeated after this many polls, because it can be lost. */
const POLLS_PER_REQUEST = 10;

export interface Probe extends Pick<DistrictStatus, 'nodes' | 'groups'> {
  /** Why messages failed authentication. */
  readonly rejections: readonly string[];
  /** The other districts whose nodes use the same discovery address. */
  readonly otherDistricts: readonly string[];
}

/** Listens for `forMs`, or until `isEnough` returns true. */
export const probeDistrict = async (
  district: District,
  options: SurveyOptions,
  isEnough: (probe: Probe) => boolean = () => false,
): Promise<Probe> => {
  const { listener, port, request } = await openSurvey(district, options);
  const read = (): Probe => {
    const { nodes, groups } = computeStatus(listener.received, district);
    // A heartbeat alone does not name its district.
    const own = nodes.filter((node) => node.district !== null);
    const otherDistricts = [...listener.received.nodes.values()].flatMap(({ announce }) =>
      announce && announce.district !== district.name ? announce.district : [],
    );
    return { nodes: own, groups, rejections: listener.rejections(), otherDistricts };
  };
  for (let poll = 0; poll * POLL_INTERVAL_MS < options.forMs && !isEnough(read()); poll += 1) {
    if (poll % POLLS_PER_REQUEST === 0) listener.sendRequest(port, request);
    await wait(POLL_INTERVAL_MS);
  }
  listener.close();
  await port.close();
  return read();
};
