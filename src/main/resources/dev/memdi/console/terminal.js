// Runs Redis commands. Each input has a connection of its own.

import { ask, scopeLabel, scopeOf } from './api.js';
import { confirmed } from './dialog.js';
import { byId, element, say } from './dom.js';
import { format, lettersOf, octetsOf, parse, replyTo, request, split } from './resp.js';
import { closeSuggestions, loadSuggestions, takesKey } from './suggest.js';

const REPLY_BYTES = 4 << 20; // more would freeze the page
const KEPT = 100; // inputs in the history, and on the page
const REPORTS = /^(info|lolwut|cluster (nodes|info)|client (list|info)|latency (graph|doctor)|memory doctor)\b/;
const ENDLESS = /^([ps]?subscribe|monitor)\b/;
const SECRET = /^(auth|acl setuser|hello .*auth|config set .*(pass|auth)|migrate .*auth)/s;
const FLEETING = /^(auth|hello \d|watch|readonly|client (keyspace|ack|read|setname|tracking) )/;
const OF_CONNECTION = /^(auth|hello|select|client (keyspace|tracking)|(un)?watch|multi|exec|discard|reset)( |$)/;
const OF_USERS = /^(acl (setuser|load)|config set)\b/; // a later AUTH may need it

const [input, log, keyspace, databases] = ['command', 'replies', 'command-keyspace', 'command-database'].map(byId);
databases.append(...Array.from({ length: 16 }, (_, number) => element('option', {}, number)));
const past = JSON.parse(sessionStorage.getItem('commands') ?? '[]');
let recalled = past.length;
let draft = '';
let scope; // that the prompt names, and in which commands run
let running; // stops the input that runs

const lineOf = (words) => words.join(' ').toLowerCase();

/** Another keyspace begins in database 0, also if it is chosen because the last one is gone. */
export function showPrompt(database = scope?.split('@')[0] === keyspace.value ? databases.value : '0') {
  databases.value = database;
  scope = scopeOf(keyspace.value, database);
  say(byId('prompt'), `${scopeLabel(scope)}>`);
}

export const openTerminal = () => (showPrompt(), loadSuggestions(keyspace.value), input.focus());

async function submit() {
  const text = input.value.trim();
  const commands = split(text);
  const lines = commands.map(lineOf);
  if (lines.findLast((line) => /^(multi|exec|discard)$/.test(line)) === 'multi') {
    input.value = `${text}\n`;
    closeSuggestions();
    throw new Error('Type the commands of the transaction, and EXEC as its last line.');
  }
  if (running) {
    throw new Error('The last input still runs. Wait for it, or stop it with Esc.');
  }
  const question = { title: 'Delete all keys?', text: `${byId('prompt').textContent} ${text} can't be undone.`, action: 'Delete' };
  if (!text || (lines.some((line) => /^flush(all|db)\b/.test(line)) && !(await confirmed(question)))) {
    return;
  }
  const isSecret = lines.some((line) => SECRET.test(line));
  if (!isSecret && text !== past.at(-1)) {
    past.push(text);
    past.splice(0, past.length - KEPT);
    sessionStorage.setItem('commands', JSON.stringify(past.filter(({ length }) => length < 10_000)));
  }
  recalled = past.length;
  input.value = '';
  closeSuggestions();
  const echo = element('b', {}, element('span', {}, byId('prompt').textContent), ` ${isSecret ? '(hidden: it has a secret)' : text}`);
  const entry = log.appendChild(element('div', {}, echo));
  log.children[log.children.length - KEPT - 1]?.remove();
  const print = (line, kind = '') => entry.append(element('pre', { class: kind }, line));
  setRunning(new AbortController());
  try {
    await run(commands, lines, print);
  } catch ({ status, message }) {
    const unsure = 'A command without a reply may have been done.';
    const ended = running.signal.aborted ? 'Stopped.' : 'The connection has ended, or the replies exceed 4 MiB.';
    print(status ? `Not done: ${message}.` : `${ended}${lines.some((line) => ENDLESS.test(line)) ? '' : ` ${unsure}`}`, 'remark');
  }
  say(byId('command-news'), '');
  running.abort();
  setRunning(undefined);
}

/**
 * All lines are sent at once, so those after a refused SELECT or MULTI would run all the same.
 * This tries the lines that change only the connection.
 */
async function checkFirst(keyspace, commands, lines) {
  const end = lines.findIndex((line, at) => OF_USERS.test(line) || at === lines.length - 1);
  const first = commands.slice(0, end).filter((_, at) => OF_CONNECTION.test(lines[at]));
  if (first.length) {
    await replyTo(keyspace, ...first);
  }
}

async function run(commands, lines, print) {
  const isEndless = ENDLESS.test(lines.at(-1));
  const all = [...commands, ...(isEndless ? [] : [['QUIT']])];
  const body = octetsOf(all.map(request).join(''));
  const query = { keyspace: scope, heartbeat: true };
  await checkFirst(query.keyspace, commands, lines);
  const options = { method: 'POST', query, body, signal: running.signal };
  const reader = (await ask('resp', options)).body.getReader();
  let letters = '';
  let room = REPLY_BYTES;
  for (let i = 0; i < commands.length || isEndless; i++) {
    let reply;
    while (!(reply = parse((letters = letters.replace(/^\n+/, ''))))) { // without heartbeats
      log.scrollTop = log.scrollHeight;
      const { value, done } = await reader.read();
      if (done || (room -= value.length) < 0) {
        throw new Error('the replies have ended');
      }
      letters += lettersOf(value);
    }
    letters = letters.slice(reply.end);
    print(format(reply, REPORTS.test(lines[i])), reply.kind === '-' ? 'error' : '');
    if (reply.kind === '-' && i === commands.length - 1) {
      return;
    }
    if (reply.text === 'OK' && /^select \d+$/.test(lines[i])) {
      showPrompt(commands[i][1]);
    }
  }
  if (FLEETING.test(lines.at(-1))) {
    print('This holds for one input only. Put the next commands on further lines.', 'remark');
  }
}

function setRunning(controller) {
  running = controller;
  log.setAttribute('aria-busy', Boolean(running));
  say(byId('run'), running ? 'Stop' : 'Run');
  log.scrollTop = log.scrollHeight;
}

function enter() {
  say(byId('command-news'), '');
  submit().catch(({ message }) => say(byId('command-news'), message));
}

function recall(step) {
  draft = recalled === past.length ? input.value : draft;
  recalled = Math.max(0, Math.min(past.length, recalled + step));
  input.value = past[recalled] ?? draft;
  closeSuggestions();
}

input.addEventListener('keydown', (event) => {
  if (takesKey(event)) {
    event.preventDefault();
    return;
  }
  const { value, selectionStart } = input;
  const action = {
    Enter: enter,
    Escape: () => running?.abort(),
    ArrowUp: !value.slice(0, selectionStart).includes('\n') && (() => recall(-1)),
    ArrowDown: !value.slice(selectionStart).includes('\n') && (() => recall(1)),
  }[event.key];
  if (action && !event.shiftKey && !event.isComposing) {
    event.preventDefault();
    action();
  }
});
byId('run').addEventListener('click', () => (running ? running.abort() : enter(), input.focus()));
byId('clear').addEventListener('click', () => (log.replaceChildren(), input.focus()));
databases.addEventListener('change', () => showPrompt());
keyspace.addEventListener('change', () => showPrompt());
