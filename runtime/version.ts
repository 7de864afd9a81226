/** The version of Greenwave. */
export const VERSION = '0.8.0';
