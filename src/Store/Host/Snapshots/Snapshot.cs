using Keelson.Base.Memory;
using Keelson.Store.History;
using Keelson.Store.Host.Order;
using Keelson.Store.Mvcc;
using Keelson.Store.Tree;

namespace Keelson.Store.Host.Snapshots;

/// <summary>
/// A consistent view of the store that stays readable while writes continue. It pins the versions up to its
/// revision, and each step of a read uses its own epoch pin.
/// </summary>
internal sealed class Snapshot : IDisposable
{
    private readonly StoreReaders _readers;
    private readonly Func<StoreState> _published;
    private readonly RevisionPin _revisionPin;
    private readonly PagePin _pagePin;

    public Snapshot(StoreParts parts, StoreReaders readers, RevisionPins revisionPins, Func<StoreState> published)
    {
        _readers = readers;
        _published = published;
        Pages = parts.Pages;
        History = parts.History;
        _revisionPin = revisionPins.Pin();
        try
        {
            using EpochPin pin = readers.Enter();
            State = published();
            _revisionPin.RetainFrom(State.CompactRevision);
            _pagePin = parts.Pages.Pin(State.Leases, State.LeaseKeys, State.LeaseDeadlines, State.Settings);
        }
        catch
        {
            _revisionPin.Dispose();
            throw;
        }
    }

    /// <summary>
    /// The state. All its trees may be read except that of the keys, whose pages are not pinned; use
    /// <see cref="NewestKeys"/>.
    /// </summary>
    public StoreState State { get; }

    /// <summary>Frees memory in a store that has no maintenance loop to do so.</summary>
    public Action? BetweenSteps { get; init; }

    public PageStore Pages { get; }

    public HistoryStore History { get; }

    /// <summary>
    /// The newest tree of keys. It contains every version that this snapshot needs. Read it inside an epoch pin.
    /// </summary>
    public TreeRoot NewestKeys => _published().Keys;

    /// <exception cref="StoreException">Stopped.</exception>
    public EpochPin Enter() => _readers.Enter();

    /// <summary>The settings whose names begin with <paramref name="prefix"/>.</summary>
    public IReadOnlyList<(byte[] Name, byte[] Value)> ReadSettings(ReadOnlySpan<byte> prefix)
    {
        using EpochPin pin = Enter();
        return SettingsApplier.Read(new TreeCursor(Pages), State.Settings, prefix);
    }

    /// <summary>Call it after each step: if it returns, the data read so far is complete.</summary>
    /// <exception cref="StoreException">Compacted: the step took too long.</exception>
    public void Renew()
    {
        _revisionPin.Renew();
        BetweenSteps?.Invoke();
    }

    public void Dispose()
    {
        _pagePin.Dispose();
        _revisionPin.Dispose();
    }
}
