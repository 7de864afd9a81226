/** A MAP of the intersection "Test": region 7, id 4711, revision 9, one lane. `tshark` checks it. */
const BODY = '7800269003020403a9979f480038933891528dec01cc25da000000050000000004b10002588000';

export const ETSI_MAP = `020500000001${BODY}`;
export const J2735_MAP = `0012${(BODY.length / 2).toString(16)}${BODY}`;
