// Adds croner's occurrences to each case of a JSON file. CronerTests compares them with ours.
import { readFileSync, writeFileSync } from 'node:fs';
import { Cron } from 'croner';

const [, , path] = process.argv;
const occurrences = JSON.parse(readFileSync(path, 'utf8')).map(({ cron, dialect, zone, from, count }) => {
  const options = {
    timezone: zone,
    sloppyRanges: true,
    domAndDow: dialect !== 'crontab' && dialect !== 'kubernetes',
    alternativeWeekdays: dialect === 'quartz' || dialect === 'aws',
  };
  return new Cron(dialect === 'aws' ? `0 ${cron}` : cron, options).nextRuns(count, new Date(from));
});
writeFileSync(path, JSON.stringify(occurrences));
