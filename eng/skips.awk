# Lists skipped tests by suite and reason; the cases of one test share a line. Exits with 1 if a reason is unexpected.
# usage: awk -f eng/skips.awk EXPECTED Keelson.SUITE.trx...

function unescape(text) {
    gsub(/&quot;/, "\"", text)
    gsub(/&lt;/, "<", text)
    gsub(/&gt;/, ">", text)
    gsub(/&amp;/, "\\&", text)
    return text
}

function record(    suite, group) {
    suite = FILENAME
    gsub(/^(.*\/)?Keelson\.|\.trx$/, "", suite)
    group = suite ": " unescape(reason)
    if (!(group in sizes)) groups[++group_count] = group
    if (!cases[group, name]++) names[group, ++sizes[group]] = name
    name = ""
}

FILENAME == ARGV[1] { expected[$0] = 1; next }

/<UnitTestResult .* outcome="NotExecuted"/ {
    name = $0
    sub(/.* testName="/, "", name)
    sub(/["(].*/, "", name)
    name = name == "" ? "(unnamed)" : unescape(name)
    reason = "no reason given"
    if (/\/>\r?$/) record()
}

name != "" && /<Message>/ {
    reason = $0
    sub(/.*<Message> *(OneTimeSetUp: *)?/, "", reason)
    sub(/<\/Message>.*/, "", reason)
}

name != "" && /<\/UnitTestResult>/ { record() }

END {
    for (g = 1; g <= group_count; g++) {
        group = groups[g]
        if (!(group in expected)) status = 1
        print (group in expected ? "" : "UNEXPECTED ") group
        for (n = 1; n <= sizes[group]; n++) {
            count = cases[group, names[group, n]]
            print "    " names[group, n] (count > 1 ? " (" count " cases)" : "")
        }
    }
    exit status
}
