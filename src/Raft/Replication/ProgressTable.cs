using System.Diagnostics.CodeAnalysis;

namespace Keelson.Raft.Replication;

/// <summary>
/// A leader's <see cref="Progress"/> of each other member. Every step walks it several times, and it has few rows that
/// rarely change, so it is an array.
/// </summary>
internal sealed class ProgressTable
{
    /// <summary>In ascending order of members.</summary>
    public Progress[] Values { get; private set; } = [];

    public void Replace(IEnumerable<Progress> values) => Values = [.. values.OrderBy(static each => each.Member)];

    public bool TryGetValue(MemberId member, [NotNullWhen(true)] out Progress? progress)
    {
        foreach (Progress each in Values)
        {
            if (each.Member == member)
            {
                progress = each;
                return true;
            }
        }

        progress = null;
        return false;
    }
}
