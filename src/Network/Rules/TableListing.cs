namespace Keelson.Network.Rules;

/// <summary>
/// The chains and sets that the kernel has in our table, as <c>nft --terse list ruleset</c> shows them.
/// </summary>
/// <remarks>
/// What is no longer used is found here, and not removed with its last user: kernels before 6.2 refuse to delete a
/// chain in the transaction that deletes the last jump to it (kubernetes, pkg/proxy/nftables/proxier.go).
/// </remarks>
internal sealed class TableListing
{
    private readonly Dictionary<(string Keyword, string Name), int> _ruleCounts = [];

    public TableListing(IPFamily family, string ruleset)
    {
        (string, string) inside = default;
        foreach (string line in ruleset.Split('\n')
            .SkipWhile(line => line != $"table {family.Keyword} {NftScript.Table} {{")
            .TakeWhile(static line => line != "}"))
        {
            if (line.Split(' ') is [var keyword and ("\tchain" or "\tset" or "\tmap"), var name, "{"])
            {
                inside = (keyword[1..], name);
                _ruleCounts[inside] = 0;
            }
            else if (line is ['\t', '\t', not '\t', ..] && !line.StartsWith("\t\ttype ", StringComparison.Ordinal))
            {
                _ruleCounts[inside] = _ruleCounts.GetValueOrDefault(inside) + 1;
            }
        }
    }

    public bool IsEmpty => _ruleCounts.Count == 0;

    /// <summary>False after a reload of the machine's firewall, for example, which often removes all tables.</summary>
    public bool HasAll(IEnumerable<TableItem> wanted) => wanted.All(item => item switch
    {
        Chain chain => _ruleCounts.GetValueOrDefault(chain.Id, -1) == chain.Lines.Count,
        NamedSet => _ruleCounts.ContainsKey(item.Id),
        _ => true,
    });

    public IReadOnlyList<(string Keyword, string Name)> FindUnused(IEnumerable<TableItem> wanted) =>
        [.. _ruleCounts.Keys.Except(wanted.Where(static item => item is not Element).Select(static item => item.Id))];
}
