// docfx appends "?q=words" to the link of each search result, even after the name of a heading.
const [heading, words] = location.hash.split('?q=');
if (heading && words !== undefined) location.replace(heading);

export default {};
