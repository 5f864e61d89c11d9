namespace Keelson.StoreServer.Repairs;

/// <summary>A folder of <see cref="LostWrites"/>, and its note.</summary>
/// <param name="Folder">The full path.</param>
internal sealed record WriteLoss(string Folder, string Cause)
{
    public string Summary => $"the cluster may have lost writes that are kept in {Folder}: {Cause}";

    /// <param name="hasObjects">Whether the store is that of masters, which kubectl reads better than etcdctl.</param>
    public string Advise(bool hasObjects) =>
        $"look at them with `keelson {(hasObjects ? "" : "store snapshot ")}restore {Quote(Folder)} --serve`, write "
        + $"again what is needed, and run `keelson store acknowledge-loss {Quote(Path.GetDirectoryName(Folder)!)}`";

    private static string Quote(string path) =>
        path.All(static each => char.IsLetterOrDigit(each) || "-_/.".Contains(each))
            ? path
            : $"'{path.Replace("'", @"'\''", StringComparison.Ordinal)}'";
}
