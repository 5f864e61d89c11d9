namespace Keelson.Store.Tree;

/// <summary>
/// Keeps the pages of some roots readable until it is disposed, for readers that need them longer than an epoch pin may
/// last.
/// </summary>
internal sealed class PagePin : IDisposable
{
    private readonly PageStore _pages;
    private readonly IReadOnlyList<long> _batches;
    private int _released;

    internal PagePin(PageStore pages, IReadOnlyList<long> batches)
    {
        _pages = pages;
        _batches = batches;
    }

    public void Dispose() => Release(isShared: true);

    /// <param name="isShared">Whether other readers may have reached the roots only thanks to this pin.</param>
    public void Release(bool isShared)
    {
        if (Interlocked.Exchange(ref _released, 1) == 0)
        {
            _pages.Release(_batches, isShared);
        }
    }
}
