namespace Keelson.Store.SnapshotFiles;

/// <summary>
/// The positions of a file's pages. They must be known before its first byte is written, because the metas at the front
/// contain the end.
/// </summary>
internal readonly record struct BoltLayout(long RootPage, long PagesEnd)
{
    public long FileBytes => PagesEnd * BoltFormat.PageBytes;

    /// <summary>Computes the positions by reading the source once, without any value.</summary>
    public static BoltLayout Measure(IBoltSource source)
    {
        var builder = new BoltFileBuilder(source, new BoltPageStream(measuring: true), default);
        while (builder.Step())
        {
        }

        return builder.Layout;
    }
}
