// The entry point: reads the user's rights, and shows the page that the address names.

import { ask } from './api.js';
import { byId, element, say } from './dom.js';
import { closeKeys, linkTo, openKeys } from './keys.js';
import { startOverview } from './overview.js';
import { may, readRights, readable, rights } from './rights.js';

async function start() {
  for (;;) {
    try {
      await readRights();
      break;
    } catch (problem) {
      say(byId('notice'), `The console can't begin: ${problem.message}. Trying again…`);
      byId('notice').hidden = false;
      await new Promise((done) => setTimeout(done, 2000));
    }
  }
  say(byId('user'), rights.user ?? '');
  byId('sign-in').hidden = rights.user !== null || may('operate');
  byId('to-cluster').hidden = !may('status');
  byId('to-keys').hidden = readable().length === 0;
  byId('keyspace').append(...readable().map((name) => element('option', {}, name)));
  byId('keyspace').addEventListener('change', ({ target }) => {
    location.hash = linkTo(target.value);
  });
  window.addEventListener('hashchange', show);
  show();
  if (may('status')) {
    startOverview();
  }
}

function show() {
  const [page, keyspace, folder = '', key = ''] = location.hash.slice(1).split('/');
  const isKeys = readable().length > 0 && (page === 'keys' || !may('status'));
  byId('keys').hidden = !isKeys;
  byId('cluster').hidden = isKeys || !may('status');
  byId('notice').hidden = isKeys || may('status');
  say(byId('notice'), 'You have no right to see the cluster or its keys.');
  byId('to-keys').setAttribute('aria-current', isKeys ? 'page' : 'false');
  byId('to-cluster').setAttribute('aria-current', isKeys ? 'false' : 'page');
  if (isKeys) {
    const known = readable().includes(keyspace) ? keyspace : readable()[0];
    byId('keyspace').value = known;
    openKeys({ keyspace: known, folder, key });
  } else {
    closeKeys();
  }
}

/**
 * The browser asks for a user when the node refuses a request that needs one. It remembers the
 * secret for the folder of that request, which has to be the root. This one changes nothing.
 */
byId('sign-in').addEventListener('click', async (event) => {
  event.preventDefault();
  await ask('registry', { method: 'POST', body: '{}', patience: 600_000 }).catch(() => {});
  location.reload();
});

start();
