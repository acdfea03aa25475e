// The page of users: lists them, and changes those of the cluster by the rules of ACL SETUSER.

import { json } from './api.js';
import { confirmed } from './dialog.js';
import { byId, element, list, say } from './dom.js';

const path = (name) => `cluster/users/${encodeURIComponent(name)}`;

const showRows = list(byId('user-rows'), ({ name }) => {
  const [source, flags, rules] = [element('td'), element('td'), element('td')];
  const edit = element('button', { type: 'button', 'aria-label': `Change ${name}`, click: () => choose(name) }, 'Change');
  const drop = element('button', { type: 'button', 'aria-label': `Remove ${name}`, click: () => remove(name) }, 'Remove');
  return {
    root: element('tr', {}, element('th', { scope: 'row' }, name), source, flags, rules, element('td', {}, edit, ' ', drop)),
    update(user) {
      say(source, user.source);
      say(flags, user.flags.join(' '));
      say(rules, user.rules.map((rule) => (/[ "']/.test(rule) ? JSON.stringify(rule).replaceAll('  ', ' \\x20') : rule)).join(' '));
      edit.hidden = user.source !== 'cluster';
      drop.hidden = edit.hidden || name === 'default';
    },
  };
});

export async function openUsers() {
  try {
    const { open, users } = await json('cluster/users');
    showRows(users, ({ name }) => name);
    byId('users-open').hidden = !open;
  } catch (problem) {
    say(byId('user-news'), problem.message);
  }
}

function choose(name) {
  byId('user-name').value = name;
  byId('user-rules').focus();
}

/** Resolves with whether the node has done it. */
async function send(name, options) {
  try {
    say(byId('user-news'), (await json(path(name), { query: { timeout: '10s' }, ...options })).message);
  } catch (problem) {
    say(byId('user-news'), problem.message);
    return false;
  }
  await openUsers();
  return true;
}

async function remove(name) {
  const text = 'Its connections close at all nodes.';
  if (await confirmed({ title: `Remove the user ${name}?`, text, action: 'Remove' })) {
    await send(name, { method: 'DELETE' });
  }
}

byId('user-form').addEventListener('submit', async (event) => {
  event.preventDefault();
  const password = byId('user-password').value;
  const rules = [...byId('user-rules').value.split(/\s+/), ...(password ? [`>${password}`] : [])];
  if (await send(byId('user-name').value, { method: 'POST', body: JSON.stringify({ rules }) })) {
    event.target.reset();
  }
});
