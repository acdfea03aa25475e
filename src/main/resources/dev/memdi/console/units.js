// Numbers for people: three digits and a unit.

const three = (number) =>
  number.toLocaleString('en', { maximumFractionDigits: number < 10 ? 1 : 0 });

export const whole = (number) => number.toLocaleString('en', { maximumFractionDigits: 0 });

export function bytes(number) {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  let unit = 0;
  while (number >= 1000 && unit < units.length - 1) {
    number /= 1024;
    unit++;
  }
  return `${three(number)} ${units[unit]}`;
}

/** A large number that has little space, as in 12k. */
export function short(number) {
  if (number < 1000) {
    return whole(number);
  }
  return number < 1e6 ? `${three(number / 1e3)}k` : `${three(number / 1e6)}M`;
}

export function millis(number) {
  return number < 1000 ? `${three(number)} ms` : `${three(number / 1000)} s`;
}

/** How long something still lasts, as in 4 min. The unit is so small that there are at least two. */
export function remaining(number) {
  const seconds = Math.ceil(number / 1000);
  const [unit, length] = [
    ['days', 86_400],
    ['h', 3600],
    ['min', 60],
    ['s', 1],
  ].find(([, one]) => seconds >= 2 * one || one === 1);
  return `${whole(Math.floor(seconds / length))} ${unit}`;
}

/** The browser's local time, as in 2026-12-27 14:05:09. */
export const time = (at) => new Date(at).toLocaleString('sv');

const UNITS = { 'd|days?': 86_400_000, 'h|hrs?|hours?': 3_600_000, 'm|mins?|minutes?': 60_000, 's|secs?|seconds?': 1000, 'ms|millis?|milliseconds?': 1 };
const DURATION = new RegExp(`^${Object.keys(UNITS).map((unit) => `(?:((?:\\d{1,3}(?:,\\d{3})+|\\d+)(?:\\.\\d+)?) ?(?:${unit}) ?)?`).join('')}$`);

/** The milliseconds of a duration as the node reads it, such as 1h30m. */
export function parseDuration(text) {
  const sum = DURATION.exec(text)?.slice(1).reduce((all, number = '', i) => all + number.replaceAll(',', '') * Object.values(UNITS)[i], 0);
  if (!(sum > 0)) {
    throw new Error(`'${text}' is not a duration. Type one such as 30s, 10m, 1h30m or 7d, or never.`);
  }
  return Math.ceil(sum);
}

export const counted = (number, what) => `${whole(number)} ${what}${number === 1 ? '' : 's'}`;
