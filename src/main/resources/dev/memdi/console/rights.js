// The user's permissions. The page offers only what they allow; the node checks it again in any case.

import { json } from './api.js';
import { encode } from './names.js';

export let rights = { user: null, roles: [], cluster: [], keyspaces: [] };

export async function readRights() {
  rights = await json('access/me');
}

/** Whether the user may do this to the cluster: `status`, `operate` or `manage`. */
export const may = (verb) => rights.cluster.includes(verb);

const of = (keyspace) => rights.keyspaces.find((one) => one.keyspace === keyspace.split('@')[0]);

/** Whether the user may write the key, or any key of the keyspace. */
export function mayWrite(keyspace, key) {
  const beginnings = of(keyspace)?.write ?? [];
  return beginnings.some((beginning) => key === undefined || key.startsWith(encode(beginning)));
}

export const readablePrefixes = (keyspace) => of(keyspace)?.read ?? [];

/** The keyspaces of which the user may read something. */
export const readable = () =>
  rights.keyspaces.filter(({ read }) => read.length).map(({ keyspace }) => keyspace);
