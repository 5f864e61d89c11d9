using System.Text.Json;
using System.Text.RegularExpressions;
using Keelson.Compatibility.Processes;

namespace Keelson.Compatibility.Transcripts;

/// <summary>
/// Removes what differs between two servers with equal content: ids, ports, raft indexes, sizes, times and versions.
/// Everything else is compared literally.
/// </summary>
internal sealed partial class TranscriptNormalizer
{
    private readonly List<(string Text, string Name)> _names = [];
    private readonly List<string> _leases = [];
    private readonly List<string> _members = [];

    public TranscriptNormalizer(EtcdApiProcess server, string directory)
    {
        string status = server.Etcdctl("endpoint", "status", "-w", "json").RequireSuccess();
        using JsonDocument response = JsonDocument.Parse(status);
        JsonElement header = response.RootElement[0].GetProperty("Status").GetProperty("header");
        AddId(header.GetProperty("cluster_id").GetUInt64(), "<cluster>");
        ulong self = header.GetProperty("member_id").GetUInt64();
        Self = self.ToString("x", CultureInfo.InvariantCulture);
        AddId(self, "<member>");
        _names.Add((server.Endpoint, "<endpoint>"));
        _names.Add((server.PeerEndpoint, "<peer>"));
        _names.Add((directory, "<directory>"));
    }

    /// <summary>The hexadecimal ids of the leases granted so far, in the order of their grants.</summary>
    public IReadOnlyList<string> Leases => _leases;

    /// <summary>The server's own hexadecimal id.</summary>
    public string Self { get; }

    /// <summary>The hexadecimal ids of the members added so far, in the order of their addition.</summary>
    public IReadOnlyList<string> Members => _members;

    public string Normalize(string text)
    {
        foreach (string member in AddedMember().Matches(text).Select(each => each.Groups[1].Value).Except(_members))
        {
            _members.Add(member);
            ulong id = ulong.Parse(member, NumberStyles.HexNumber, CultureInfo.InvariantCulture);
            AddId(id, $"<member-{_members.Count}>");
        }

        foreach (string lease in GrantedLease().Matches(text).Select(grant => grant.Groups[1].Value).Except(_leases))
        {
            _leases.Add(lease);
            AddId(ulong.Parse(lease, NumberStyles.HexNumber, CultureInfo.InvariantCulture), $"<lease-{_leases.Count}>");
        }

        foreach ((string original, string name) in _names)
        {
            text = text.Replace(original, name, StringComparison.Ordinal);
        }

        text = StatusLine().Replace(text, "$1<version>, <size>, $2, <term>, <index>, <applied>, ");
        text = SnapshotLine().Replace(text, "<hash>, $1, <keys>, <size>");
        text = SnapshotHash().Replace(text, "$1<own>$2");
        text = OwnStateJson().Replace(text, "$1<own>");
        text = OwnStateField().Replace(text, "$1<own>");
        text = OwnStateTable(text);
        text = LogTime().Replace(text, "\"$1\":<own>");
        text = Remaining().Replace(text, "remaining(<time>)");
        // Members are sorted by id, and ids depend on the time.
        text = PaddedId().Replace(text, "$1 <");
        text = MemberLines().Replace(text, lines => string.Join('\n', lines.Value.Split('\n').Order()));
        text = NewCluster().Replace(text, members => string.Join(',', members.Value.Split(',').Order()));
        text = AttachedKeys().Replace(text, keys => Sort(keys.Value));
        text = Address().Replace(text, "<address>");
        text = SessionKey().Replace(text, "<session>");
        return Took().Replace(text, "$1<time>");
    }

    private static string Sort(string words) => string.Join(' ', words.Split(' ').Order(StringComparer.Ordinal));

    private static string OwnStateTable(string text)
    {
        var lines = text.Split('\n').ToList();
        List<string> columns = [];
        for (int index = 0; index < lines.Count; index++)
        {
            if (!lines[index].StartsWith('|'))
            {
                // Table borders depend on the column widths.
                lines[index] = TableRule().Replace(lines[index], "+--");
                continue;
            }

            List<string> cells = [.. lines[index].Split('|').Select(cell => cell.Trim())];
            if (columns.Count != cells.Count)
            {
                columns = cells;
            }

            bool heading = ReferenceEquals(columns, cells);
            lines[index] = string.Join(
                " | ", cells.Select((cell, at) => !heading && IsOwnColumn(columns, at) ? "<own>" : cell)).Trim();
        }

        return string.Join('\n', lines);
    }

    private static bool IsOwnColumn(List<string> columns, int at) => columns[at] is "HASH"
        // A snapshot's hash is removed, but HashKV's hash must be equal. Only the former has a revision beside it.
        ? columns.Contains("REVISION")
        : columns[at] is "VERSION" or "DB SIZE" or "RAFT TERM" or "RAFT INDEX" or "RAFT APPLIED INDEX" or "TOOK"
            or "TOTAL KEYS" or "TOTAL SIZE";

    private void AddId(ulong id, string name)
    {
        // Some commands pad ids to 16 hexadecimal digits.
        _names.Add((id.ToString("x16", CultureInfo.InvariantCulture), name));
        _names.Add((id.ToString("x", CultureInfo.InvariantCulture), name));
        _names.Add((id.ToString(CultureInfo.InvariantCulture), name));
        // Some commands print ids as signed decimal numbers.
        _names.Add((unchecked((long)id).ToString(CultureInfo.InvariantCulture), name));
    }

    [GeneratedRegex(@"lease ([0-9a-f]{8,16}) granted")]
    private static partial Regex GrantedLease();

    [GeneratedRegex(@"Member +([0-9a-f]+) added")]
    private static partial Regex AddedMember();

    [GeneratedRegex(@"\b(Member|cluster) +<")]
    private static partial Regex PaddedId();

    [GeneratedRegex(@"(?:^\|? *<member[^\n]*started[^\n]*(?:\n|$))+", RegexOptions.Multiline)]
    private static partial Regex MemberLines();

    [GeneratedRegex("(?<=ETCD_INITIAL_CLUSTER=\")[^\"]+")]
    private static partial Regex NewCluster();

    // endpoint status: endpoint, id, version, size, leader, learner, term, index, applied index, errors
    [GeneratedRegex(
        @"^((?:http://)?<endpoint>, <member>, )[^,]+, [^,]+, (\w+, \w+), \d+, \d+, \d+, ", RegexOptions.Multiline)]
    private static partial Regex StatusLine();

    // snapshot status: hash, revision, total keys (of all buckets, the member's own too), size
    [GeneratedRegex(@"^[0-9a-f]{1,8}, (\d+), \d+, [\d.]+ [kMG]?B$", RegexOptions.Multiline)]
    private static partial Regex SnapshotLine();

    // The hash of a snapshot, which is followed by its revision. HashKV's hash is not, and must be equal.
    [GeneratedRegex("""("[Hh]ash" ?: ?)\d+(,?\s*"[Rr]evision")""")]
    private static partial Regex SnapshotHash();

    [GeneratedRegex(
        """
        (
          "(?:raft_term|raftTerm|raftIndex|raftAppliedIndex|dbSize|dbSizeInUse|took|ttl|totalKey|totalSize|size)":
          | "version":(?=")
        )
        [^,}]+
        """,
        RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex OwnStateJson();

    [GeneratedRegex(
        """
        (
          "(?:RaftTerm|RaftIndex|RaftAppliedIndex|DBSize|DBSizeInUse|Took|TTL|Keys|Size)"\ :\ ?
          | "Version"\ :\ (?=")
        )
        (?: [\d.]+\w* | "[^"]*" )
        """,
        RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex OwnStateField();

    [GeneratedRegex(""" "(ts|target|caller)":"[^"]*" """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex LogTime();

    [GeneratedRegex(@"remaining\(\d+s\)")]
    private static partial Regex Remaining();

    // etcd lists the keys of a lease in random order.
    [GeneratedRegex(@"(?<=attached keys\(\[)[^\]]*")]
    private static partial Regex AttachedKeys();

    // On some input etcdctl panics; the stack traces only differ in addresses.
    [GeneratedRegex(@"0x[0-9a-f]+\??")]
    private static partial Regex Address();

    // Locks and elections create keys that are named after a lease.
    [GeneratedRegex(@"(?<=^(?:guard|boss)/)[0-9a-f]{8,16}$", RegexOptions.Multiline)]
    private static partial Regex SessionKey();

    [GeneratedRegex(@"(took = |took |Finished defragmenting etcd member\[[^\]]*\]\. took )[\d.]+[µnm]?s")]
    private static partial Regex Took();

    [GeneratedRegex(@"\+-+")]
    private static partial Regex TableRule();
}
