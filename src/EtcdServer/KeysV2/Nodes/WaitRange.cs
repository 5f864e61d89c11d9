namespace Keelson.EtcdServer.KeysV2.Nodes;

/// <summary>Which changes a client waits for.</summary>
/// <param name="Path">The clean path of the node.</param>
/// <param name="IsRecursive">Changes below it too.</param>
internal readonly record struct WaitRange(string Path, bool IsRecursive)
{
    /// <summary>
    /// True also for the removal of a directory above the node, which takes the node away, and never for hidden nodes
    /// unless they are asked for by name.
    /// </summary>
    public bool Includes(V2Event change)
    {
        string changed = change.Node.Path;
        return !change.IsRefresh && (changed == Path
            || (IsRecursive && V2NodePath.IsBelow(changed, Path) && !IsHiddenFromAbove(changed))
            || (change.HasRemoved && change.Node.IsDirectory && V2NodePath.IsBelow(Path, changed)));
    }

    private bool IsHiddenFromAbove(string changed) =>
        changed.IndexOf("/_", Path.Length == 1 ? 0 : Path.Length, StringComparison.Ordinal) >= 0;
}
