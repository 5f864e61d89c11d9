namespace Keelson.Store.Tree;

/// <summary>
/// The stored form of a parent of leaves. It changes in place, because nearly every checkpoint of a large tree changes
/// it, and the collector would let the old forms pile up.
/// </summary>
internal sealed class ParentOrigin : PageOrigin
{
    private byte[] _page = [];
    private int _pageBytes;

    /// <summary>Its chain, oldest first; empty unless it was written as a <see cref="ParentRecord"/>.</summary>
    public List<PageAddress> Records { get; } = [];

    /// <summary>The <see cref="InnerDiskPage"/> that the chain results in.</summary>
    public ReadOnlySpan<byte> Page => _page.AsSpan(0, _pageBytes);

    /// <summary>Makes room for a new <see cref="Page"/>, which the caller writes.</summary>
    public Span<byte> ReplacePage(int bytes)
    {
        if (_page.Length < bytes)
        {
            _page = new byte[bytes + (bytes / 8)];
        }

        _pageBytes = bytes;
        return _page.AsSpan(0, bytes);
    }
}
