// The entry point: reads the user's permissions, and shows the page that the address names.

import { ask, scopeOf } from './api.js';
import { byId, element, list, say } from './dom.js';
import { startHotKeys } from './hot.js';
import { openIndexes } from './indexes.js';
import { ALL_LARGEST, closeKeys, linkTo, openKeys } from './keys.js';
import { startOverview } from './overview.js';
import { updateMemory } from './prefixes.js';
import { may, readRights, readable, rights } from './rights.js';
import { pauseSearch } from './search.js';
import { openSlowLog } from './slowlog.js';
import { openTerminal, showPrompt } from './terminal.js';
import { openUsers } from './users.js';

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
  byId('to-hot').hidden = !may('status');
  byId('to-slow').hidden = !may('status');
  byId('to-users').hidden = !may('manage');
  byId('new-keyspace').hidden = byId('erase').hidden = !may('operate');
  showChoices();
  byId('keyspace').addEventListener('change', ({ target }) => {
    location.hash = linkTo(target.value);
  });
  byId('database').addEventListener('change', ({ target }) => {
    location.hash = linkTo(scopeOf(byId('keyspace').value, target.value));
  });
  window.addEventListener('hashchange', async () => {
    const isOtherPage = byId(pageOf(location.hash)).hidden;
    show();
    if (isOtherPage || !byId('notice').hidden) {
      await readRights().then(showChoices, () => {}); // there may be new keyspaces
      if (!byId('notice').hidden) {
        show();
      }
    }
  });
  show();
  if (may('status')) {
    startOverview();
    startHotKeys();
  }
}

const choices = (id) => list(byId(id), (name) => ({ root: element('option', {}, name), update() {} }));
const [showReadable, showUsable, showSearchable] = ['keyspace', 'command-keyspace', 'index-keyspace'].map(choices);

function showChoices() {
  byId('to-keys').hidden = byId('to-memory').hidden = readable().length === 0;
  byId('to-indexes').hidden = readable().length === 0;
  showReadable(readable(), String);
  showSearchable(readable(), String);
  showUsable(rights.keyspaces.map(({ keyspace }) => keyspace), String);
  const links = readable().map((name) => element('a', { href: linkTo(name, ALL_LARGEST) }, name));
  byId('largest-links').replaceChildren(...links.flatMap((link, i) => [i ? ', ' : 'Largest keys in ', link]));
  showPrompt();
}

function pageOf(hash) {
  if (hash === '#users' && may('manage')) {
    return 'users';
  }
  if (hash.startsWith('#memory') && readable().length > 0) {
    return 'memory';
  }
  if (hash === '#indexes' && readable().length > 0) {
    return 'indexes';
  }
  if (hash === '#hot' && may('status')) {
    return 'hot';
  }
  if (hash === '#slow' && may('status')) {
    return 'slow';
  }
  if (readable().length > 0 && hash !== '#commands' && (hash.startsWith('#keys') || !may('status'))) {
    return 'keys';
  }
  return hash !== '#commands' && may('status') ? 'cluster' : 'terminal';
}

function show() {
  const [, scope = readable()[0] ?? '', folder = '', ...key] = location.hash.replace(/^#keys\/$/, '').split('/');
  const [, keyspace, database = '0'] = scope.match(/^([^@]*)(?:@(.*))?/);
  const missing = !readable().includes(keyspace)
    ? `keyspace ${keyspace}${rights.user ? ' that you may read' : ''}`
    : !/^\d+$/.test(database) && `database "${database}"`;
  const page = missing && pageOf(location.hash) === 'keys' ? 'notice' : pageOf(location.hash);
  say(byId('notice'), `There is no ${missing}.`);
  byId('notice').hidden = page !== 'notice';
  for (const name of ['cluster', 'keys', 'memory', 'indexes', 'terminal', 'hot', 'slow', 'users']) {
    byId(name).hidden = name !== page;
    byId(`to-${name}`).setAttribute('aria-current', name === page ? 'page' : 'false');
  }
  updateMemory();
  if (page === 'terminal') {
    openTerminal();
  }
  if (page === 'indexes') {
    openIndexes();
  }
  if (page === 'slow') {
    openSlowLog();
  }
  if (page === 'users') {
    openUsers();
  }
  if (page === 'keys') {
    byId('keyspace').value = keyspace;
    openKeys({ keyspace: scopeOf(keyspace, Number(database)), folder, key: key.join('%2F') });
  } else {
    closeKeys();
    pauseSearch();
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
