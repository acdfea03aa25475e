// Keeps every editor from overwriting what somebody else has written, and lets the user choose.
//
// A state is `{revision, type, content, deadline}`: the revision and the type of the key, a text that
// stands for the edited part, and the time at which that part expires. What does not exist is undefined.

import { confirmed } from './dialog.js';
import { byId, say } from './dom.js';
import { remaining } from './units.js';

const CHECKED = 4; // attempts of a write, while others change other parts of the key
const BUSY = 'Others keep changing this key';
const UNCHECKED = { title: 'Busy key', text: `${BUSY}, so you may overwrite a change that is made at the same moment. Continue?`, action: 'Continue' };
const SLACK = 3000; // milliseconds by which two readings of one deadline may differ

const box = byId('conflict');

export class Conflict extends Error {
  constructor(now) {
    super('Somebody else has changed this key.');
    this.now = now;
  }
}

/** Siblings have no single revision that a node could check. */
export const isTag = (revision) => revision.startsWith('"');

export const deadlineOf = (ttlMillis) => (ttlMillis >= 0 ? Date.now() + ttlMillis : undefined);

/** A TTL that others renew matters only to a write that replaces it. Without leaders, a new TTL keeps the revision. */
export function isSame(seen, now, setsTtl) {
  const shift = Math.abs(seen.deadline - now.deadline); // infinite if the page has not read its own TTL yet
  const hasSameTtl = !seen.deadline === !now.deadline && !(setsTtl && shift > SLACK && shift < Infinity);
  return hasSameTtl && ((seen.revision && seen.revision === now.revision) || (seen.type === now.type && seen.content === now.content));
}

/**
 * Writes if the state is the one that the user has `seen`, and otherwise fails with a Conflict. The
 * node checks that the key still has the revision at which this was compared, unless it has no leaders.
 * A busy key never keeps a revision, so a last attempt has no condition.
 *
 * @param read resolves with the present state
 * @param write gets the headers with the condition
 * @param mayGoUnchecked resolves with whether to make that last attempt; by default, the user decides
 * @param known a state with which to try first, in place of a read
 */
export async function writeIfUnchanged({ seen, read, write, setsTtl, mayGoUnchecked = () => confirmed(UNCHECKED), known }) {
  let canCheck = true;
  for (let attempt = 1; attempt <= CHECKED || (attempt === CHECKED + 1 && (await mayGoUnchecked())); attempt++) {
    const now = (attempt === 1 && known) || (await read());
    if (!isSame(seen, now, setsTtl)) {
      throw new Conflict(now);
    }
    const { revision, context } = now;
    const isChecked = canCheck && (!revision || isTag(revision)) && attempt <= CHECKED;
    try {
      return await write(isChecked ? (revision ? { 'If-Match': revision } : { 'If-None-Match': '*' }) : context && { 'Memdi-Context': context });
    } catch (problem) {
      if (isChecked && (problem.fields?.type === 'urn:memdi:needs-leader' || problem.message.includes('does not take If-'))) {
        canCheck = false;
      } else if (problem.status !== 412 && problem.fields?.type !== 'urn:memdi:siblings') {
        throw problem;
      }
    }
  }
  throw new Error(`${BUSY}. Nothing is changed: try again.`);
}

/** Says what has happened to `what`, such as "the field a". */
export function changeOf(what, seen, now) {
  if (!now.type) {
    return 'This key has expired, or somebody else has deleted or renamed it.';
  }
  if (seen.type && seen.type !== now.type) {
    return 'Somebody else has replaced this key with one of another type.';
  }
  const [had, has] = [seen.content !== undefined, now.content !== undefined];
  return has && !had ? `There is a value for ${what} already.` : `Somebody else has ${had && !has ? 'removed' : 'changed'} ${what}.`;
}

/** Shows the conflict `before` an element, with their value as `text`. `take` or `keep` gets the choice. */
export function showConflict({ before, what, seen, now, text, take, keep }) {
  const lost = !now.type ? 'If you keep it, the key is created again without its TTL.' : seen.deadline && 'The TTL is gone.';
  const ttl = now.deadline ? `Theirs expires in ${remaining(Math.max(0, now.deadline - Date.now()))}.` : lost;
  say(byId('conflict-text'), [changeOf(what, seen, now), 'Yours is not saved.', ttl, text !== undefined && 'Their value:'].filter(Boolean).join(' '));
  say(byId('newer'), text?.slice(0, 5000) ?? '');
  byId('newer').hidden = text === undefined;
  byId('take-newer').onclick = take;
  byId('keep-mine').onclick = keep;
  if (box.nextElementSibling !== before) {
    before.before(box);
  }
  box.hidden = false;
}

export const hasConflict = () => !box.hidden;
export const hideConflict = () => (box.hidden = true);
