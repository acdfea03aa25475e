// Describes a Bloom filter, and adds items to it. A filter can't list or remove its items.

import { encode } from './names.js';
import { call } from './ordered.js';

export const BLOOM = 'MBbloom--';

export async function readFilter(place) {
  const { 'Number of items inserted': count, ...facts } = Object.fromEntries(await call(place, 'BF.INFO'));
  const elements = Object.entries(facts).map(([name, fact]) => ({ name: encode(name), note: `${fact ?? 'none'}`, isPermanent: true }));
  return { count, elements };
}

export async function addItem(place, { nameBytes }) {
  if (!(await call(place, 'BF.ADD', nameBytes))) {
    throw new Error('The filter probably has this item already.');
  }
}
