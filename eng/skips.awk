# Prints a line for each reason for which tests were skipped. With strict=1, exits with 1 if a reason is not expected.
# usage: awk [-v strict=1] -f eng/skips.awk EXPECTED Keelson.SUITE.trx...

function unescape(text) {
    gsub(/&quot;/, "\"", text)
    gsub(/&lt;/, "<", text)
    gsub(/&gt;/, ">", text)
    gsub(/&amp;/, "\\&", text)
    return text
}

function record(    suite) {
    suite = FILENAME
    gsub(/^(.*\/)?Keelson\.|\.trx$/, "", suite)
    reason = unescape(reason)
    if (!counts[reason]++) {
        reasons[++reason_count] = reason
        examples[reason] = name " in " suite
    }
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
    for (r = 1; r <= reason_count; r++) {
        reason = reasons[r]
        remark = ""
        if (strict == 1 && !(reason in expected)) {
            remark = " (UNEXPECTED, as " examples[reason] ")"
            status = 1
        }
        print "skipped " counts[reason] ": " reason remark
    }
    exit status
}
