// Asks before something is done that can't be undone.

import { byId, say } from './dom.js';

const dialog = byId('dialog');
const typed = byId('dialog-typed');
let wanted = '';

/**
 * Resolves with whether the user agrees.
 *
 * @param mustType a text that the user has to type first, so that nobody agrees by habit
 */
export function confirmed({ title, text, action, mustType = '' }) {
  say(byId('dialog-title'), title);
  say(byId('dialog-text'), text);
  say(byId('dialog-yes'), action);
  wanted = mustType;
  typed.value = '';
  byId('dialog-field').hidden = !mustType;
  say(byId('dialog-label'), `Type ${mustType} to continue`);
  compare();
  dialog.returnValue = '';
  dialog.showModal();
  return new Promise((answer) => {
    dialog.addEventListener('close', () => answer(dialog.returnValue === 'yes'), { once: true });
  });
}

function compare() {
  byId('dialog-yes').disabled = typed.value !== wanted;
}

typed.addEventListener('input', compare);
byId('dialog-yes').addEventListener('click', () => dialog.close('yes'));
byId('dialog-no').addEventListener('click', () => dialog.close());
