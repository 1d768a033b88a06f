import { duration, fullTime } from '../lib/time.js';
import { html } from '../lib/ui.js';

const minute = 60e3;
const hour = 60 * minute;
const steps = [1e3, 5e3, 15e3, minute, 5 * minute, 15 * minute, hour, 3 * hour, 6 * hour, 12 * hour, 24 * hour, 48 * hour, 168 * hour];
const timeFormat = new Intl.DateTimeFormat('en-GB', { hour: '2-digit', minute: '2-digit' });
const secondsFormat = new Intl.DateTimeFormat('en-GB', { hour: '2-digit', minute: '2-digit', second: '2-digit' });
const dayFormat = new Intl.DateTimeFormat('en-GB', { weekday: 'short', day: 'numeric' });

/** How many of the newest bars determine the period. One bar of last week would make all others too short to see. */
const measuredBars = 12;

/**
 * Returns a period that ends now, for several timelines. It has room for the newest bars, and is a minute or longer.
 * @param {string[]} starts When the bars begin, newest first.
 */
export function periodSince(starts) {
  const to = Date.now();
  const first = Math.min(...starts.slice(0, measuredBars).map(at => Date.parse(at)), to - minute);
  const from = first - (to - first) * 0.02;
  return { from, to, percent: at => Math.min(100, Math.max(0, (at - from) / (to - from) * 100)) };
}

/** Returns about five round times of a period. Hours and days are those of the user's time zone. */
function ticks({ from, to }) {
  const step = steps.find(size => (to - from) / size <= 6) ?? (to - from) / 5;
  const offset = new Date(from).getTimezoneOffset() * minute;
  const text = at => step >= 24 * hour || (step >= 3 * hour && timeFormat.format(at) === '00:00')
    ? dayFormat.format(at)
    : (step < minute ? secondsFormat : timeFormat).format(at);
  const found = [];
  for (let at = Math.ceil((from - offset) / step) * step + offset; at < to; at += step) found.push({ at, text: text(at) });
  return found;
}

/** The times above a column of timelines. After the first, the style sheet hides those without room before the right edge. */
export const TimeAxis = ({ of }) => html`<span class="hidden">Timeline</span><div class="axis" aria-hidden="true">
  ${ticks(of).map(tick => html`
    <span key=${tick.at} style=${{ left: `${of.percent(tick.at)}%` }}><b>${tick.text}</b></span>`)}
</div>`;

/**
 * Bars over time. A screen reader reads the label, so the same information must also be there as text.
 * @param {object} props
 * @param {ReturnType<typeof periodSince>} props.of
 * @param {{ from: number, to?: number, kind: string, text: string, detail?: string }[]} props.bars Without 'to', a bar lasts until now.
 * @param {string} props.label
 */
export function Timeline({ of, bars, label }) {
  const visible = bars.filter(bar => (bar.to ?? of.to) >= of.from && bar.from <= of.to);
  return html`<div class="timeline" role="img" aria-label=${label}>
    ${ticks(of).map(tick => html`<i key=${tick.at} class="tick" style=${{ left: `${of.percent(tick.at)}%` }} />`)}
    ${visible.map(bar => {
      const left = of.percent(bar.from);
      const width = of.percent(bar.to ?? of.to) - left;
      const took = duration((bar.to ?? Date.now()) - bar.from);
      const title = [`${bar.text}, ${took}`, fullTime(bar.from), bar.detail].filter(Boolean).join('\n');
      return html`<span key=${`${bar.kind}${bar.from}`} class=${`bar is-${bar.kind}`} title=${title}
        style=${{ left: `${left}%`, width: `${width}%` }}><b>${bar.text}</b></span>`;
    })}
  </div>`;
}
