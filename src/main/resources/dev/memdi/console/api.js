// Sends requests to the node that served this page.

const folder = new URL('..', import.meta.url).pathname; // a proxy may have put the node below a path
const root = new URL(folder, location.origin);

/** Why a request failed: `status` is that of HTTP, or 0 if the node did not answer. */
export class Problem extends Error {
  constructor(status, { detail, ...fields } = {}, headers = new Headers()) {
    super(detail ?? `the node answered with status ${status}`);
    this.status = status;
    this.fields = fields;
    this.headers = headers;
  }
}

/** The pages name a database like a keyspace: `cache@2` is database 2 of `cache`. */
export const scopeOf = (keyspace, database) => (Number(database) ? `${keyspace}@${database}` : keyspace);

/** For people: `cache[2]`. */
export const scopeLabel = (scope) => scope.replace(/@(.*)/, '[$1]');

/** The values of `query` are percent-encoded. Those that are undefined or empty are left out. */
export function address(path, query = {}) {
  const [keyspace, database] = query.keyspace?.split('@') ?? [];
  const fields = Object.entries({ ...query, keyspace, database }).filter(([, value]) => value !== undefined && value !== '');
  const [, odd, rest] = path.match(/^kv\/(\.{0,2})(\/.*|$)/) ?? []; // these keys fit into no path
  if (odd !== undefined) {
    path = `kv/-${rest}`;
    fields.push(['name', odd]);
  }
  const text = fields.map(([name, value]) => `${name}=${value}`).join('&');
  return new URL(text ? `${path}?${text}` : path, root);
}

/** Resolves with the response if the node has done what was asked, and fails with a Problem else. */
export async function ask(path, { query, patience = 15_000, ...options } = {}) {
  let response;
  try {
    response = await fetch(address(path, query), {
      signal: AbortSignal.timeout(patience),
      ...options,
      headers: { ...options.headers, 'Memdi-Console': 'true' }, // the load counts only clients
    });
  } catch {
    throw new Problem(0, { detail: 'this node does not answer' });
  }
  if (!response.ok) {
    const fields = await response.json().catch(() => ({}));
    throw new Problem(response.status, fields, response.headers);
  }
  return response;
}

export async function json(path, options) {
  const response = await ask(path, options);
  return response.json().catch(() => {
    throw new Problem(0, { detail: 'the answer of this node was cut short' });
  });
}

/** Does something again and again, with a pause in between. Never ends. */
export async function repeat(pause, action) {
  for (;;) {
    await action();
    await new Promise((done) => setTimeout(done, pause));
  }
}
