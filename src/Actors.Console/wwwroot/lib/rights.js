import { useData } from './data.js';

const partsOf = right => right.match(/^(.*?):(.*?):(.*)$/).slice(1);

/**
 * Whether a right such as 'locks:write:orders.*' allows what another one does. The server decides in the same way, in Right.Covers.
 * @param {string} right
 * @param {string} needed
 * @param {boolean} isAny Whether it is enough that the right allows it for some of the names.
 */
export function covers(right, needed, isAny = false) {
  const [[area, verb, pattern], [neededArea, neededVerb, names]] = [right, needed].map(partsOf);
  const [own, asked] = [pattern, names].map(text => text.replace(/\*$/, ''));
  const isPrefix = own !== pattern;
  return (area === '*' || area === neededArea || (isAny && neededArea === '*'))
    && (verb === neededVerb || neededVerb === 'see' || (verb === 'write' && neededVerb === 'read'))
    && (names === pattern || (isPrefix && asked.startsWith(own)) || (isAny && own.startsWith(asked)));
}

/** Returns the caller's rights; undefined until they are known. */
export const useRights = () => useData('/v1/caller', 60).data?.can;

/**
 * Returns the names for which some rights allow what another one does, such as 'stock/*'.
 * @param {string[]} rights
 * @param {string} needed
 */
export const scopesOf = (rights, needed) => [...new Set(rights.filter(right => covers(right, needed, true)).map(right => partsOf(right)[2]))];

/** @param {string} needed */
export const useScopes = needed => scopesOf(useRights() ?? [], needed);

/** Returns why the caller may not do something, or undefined. */
export function useRefusal(needed, isAny = false) {
  const rights = useRights();
  return rights && !rights.some(right => covers(right, needed, isAny)) ? `It needs the right '${needed}'.` : undefined;
}
