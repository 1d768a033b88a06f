/** @param {number} count */
export const formatCount = count => count.toLocaleString('en');

/**
 * Returns a number with its noun, such as '1 job' or '1,300 jobs'.
 * @param {number} count
 * @param {string} singular
 */
export const countOf = (count, singular, plural = `${singular}s`) => `${formatCount(count)} ${count === 1 ? singular : plural}`;

/** @param {string} text */
export const capitalize = text => text[0].toUpperCase() + text.slice(1);

/** @param {string[]} parts */
export const listOf = parts => new Intl.ListFormat('en-GB').format(parts);
