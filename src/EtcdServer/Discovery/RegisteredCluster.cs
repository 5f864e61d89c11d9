namespace Keelson.EtcdServer.Discovery;

/// <summary>
/// What a discovery service knows of a new cluster: the first members that register are in it, up to its size (etcd
/// 3.6, v3discovery/discovery.go).
/// </summary>
/// <param name="Size">How many members it will have.</param>
/// <param name="Members">In order of registration; there may be more than are needed.</param>
internal sealed record RegisteredCluster(int Size, IReadOnlyList<RegisteredMember> Members)
{
    public bool IsComplete => Members.Count >= Size;

    /// <summary>The text of --initial-cluster.</summary>
    public string Text => string.Join(',', Members.Take(Size).Select(static member => member.Urls));

    /// <summary>
    /// Whether a member with this key is registered within the cluster's size, or would be if it registered now.
    /// </summary>
    public bool HasSlotFor(string key) => Members.TakeWhile(member => member.Key != key).Count() < Size;

    /// <summary>Leaves out entries that are not registrations.</summary>
    public static RegisteredCluster Of(int size, IEnumerable<RegisteredMember> members) => new(
        size,
        [
            .. members.Where(static member => member.Urls.Contains('=', StringComparison.Ordinal))
                .OrderBy(static member => member.Created),
        ]);
}
