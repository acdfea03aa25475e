// Suggests the names of commands and subcommands at the prompt, with their summaries. The focus stays
// in the text field, and `aria-activedescendant` names the chosen suggestion.

import { byId, element, say } from './dom.js';
import { replyTo } from './resp.js';
import { counted } from './units.js';

const [input, box, hint] = ['command', 'suggestions', 'command-hint'].map(byId);

let summaries = new Map(); // by names such as `CLIENT` and `CLIENT LIST`
let offered = [];
let chosen = -1;

const pairs = (flat = []) => flat.flatMap((name, at) => (at % 2 ? [] : [[name, flat[at + 1]]]));

const summariesIn = (docs) =>
  pairs(docs).flatMap(([name, fields]) => {
    const { summary, subcommands } = Object.fromEntries(pairs(fields));
    return [[name.toUpperCase().replace('|', ' '), summary], ...summariesIn(subcommands)];
  });

/** A user without the permission to COMMAND gets none. */
export async function loadSuggestions(keyspace) {
  if (summaries.size === 0) {
    const docs = await replyTo(keyspace, ['COMMAND', 'DOCS']).catch(() => []);
    summaries = new Map(summariesIn(docs).sort(([a], [b]) => (a < b ? -1 : 1)));
    suggest();
  }
}

/** The line of the cursor, up to the cursor. */
const typed = () => input.value.slice(0, input.selectionStart).split('\n').at(-1).trimStart();

function suggest() {
  const line = typed().toUpperCase().replace(/ +/g, ' ');
  const words = line.split(' ');
  const isAtEnd = /^(\n|$)/.test(input.value.slice(input.selectionStart));
  const fits = (name) => name.startsWith(line) && name.split(' ').length === words.length;
  offer(line && isAtEnd ? [...summaries.keys()].filter(fits) : []);
  const known = [words.slice(0, 2).join(' '), words[0]].find((name) => summaries.has(name));
  say(hint, known ? `${known}: ${summaries.get(known)}` : offered.length ? counted(offered.length, 'suggestion') : '');
}

function offer(names) {
  offered = names;
  box.hidden = names.length === 0;
  box.replaceChildren(
    ...names.map((name, at) =>
      element(
        'li',
        { id: `suggestion-${at}`, role: 'option', mousedown: (event) => (event.preventDefault(), accept(at)) },
        element('b', {}, name),
        ' ',
        element('span', {}, summaries.get(name)),
      ),
    ),
  );
  choose(-1);
}

function choose(at) {
  chosen = at;
  [...box.children].forEach((option, own) => option.setAttribute('aria-selected', own === at));
  input.setAttribute('aria-activedescendant', box.children[at]?.id ?? '');
  box.children[at]?.scrollIntoView({ block: 'nearest' });
}

function accept(at) {
  input.setRangeText(`${offered[at]} `, input.selectionStart - typed().length, input.selectionStart, 'end');
  suggest();
}

export function closeSuggestions() {
  offer([]);
  say(hint, '');
}

/** Handles a key that is meant for the open list, and returns whether it was. */
export function takesKey({ key, shiftKey, isComposing }) {
  const action = {
    ArrowDown: () => choose((chosen + 1) % offered.length),
    ArrowUp: () => choose((chosen < 1 ? offered.length : chosen) - 1),
    Tab: () => accept(Math.max(0, chosen)),
    Enter: chosen >= 0 && (() => accept(chosen)),
    Escape: closeSuggestions,
  }[key];
  const isTaken = Boolean(action) && offered.length > 0 && !shiftKey && !isComposing;
  if (isTaken) {
    action();
  }
  return isTaken;
}

input.addEventListener('input', suggest);
input.addEventListener('click', () => offer([])); // the cursor may have moved
input.addEventListener('keyup', ({ key }) => /^(ArrowLeft|ArrowRight|Home|End)$/.test(key) && suggest());
box.addEventListener('mousedown', (event) => event.preventDefault()); // its scroll bar takes no focus
input.addEventListener('blur', () => offer([]));
