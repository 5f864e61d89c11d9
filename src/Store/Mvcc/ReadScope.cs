using Keelson.Base.Memory;
using Keelson.Store.Tree;

namespace Keelson.Store.Mvcc;

/// <summary>
/// Bounds the memory of a long read. Nothing that any thread evicts or replaces is freed while a reader stays in its
/// epoch. So when too much waits, the reader pins the pages of its state, which can still be evicted, and moves on to
/// the current epoch. Reused for one read after the other.
/// </summary>
/// <remarks>
/// Example: a count at an old revision walks an index of 2 GB with a cache of 128 MiB. In one epoch it would keep all
/// 2 GB, and the pages that writes replace meanwhile.
/// </remarks>
internal sealed class ReadScope(PageStore pages)
{
    private const int StepsPerCheck = 16;

    /// <summary>This fraction of the cache may wait for readers.</summary>
    private const int RetiredDivisor = 16;

    private const int NoPin = -1;

    private int _pinIndex = NoPin;
    private int _steps;
    private long _retiredBytesMin;
    private StoreState? _state;
    private PagePin? _roots;

    /// <summary>When this has changed, all bytes of pages and history that the reader got before are invalid.</summary>
    public long Renewals { get; private set; }

    /// <summary>Begins a read. Dispose the result before the pin.</summary>
    /// <param name="pin">The thread's only pin, since another would keep the old epoch.</param>
    /// <param name="state">What was loaded within the pin; null if the caller keeps the pages by itself.</param>
    public OpenRead Begin(scoped in EpochPin pin, StoreState? state)
    {
        _pinIndex = pin.Index;
        _state = state;
        _retiredBytesMin = long.MaxValue;
        return new OpenRead(this);
    }

    /// <summary>Called for each key or value, at a point where the reader can give up all bytes.</summary>
    public void Step()
    {
        if (++_steps < StepsPerCheck)
        {
            return;
        }

        _steps = 0;
        long retiredBytes = pages.RetiredBytes + pages.Epochs.RetiredBytes;
        // What was waiting before this read began is no reason for it to pay for a pin.
        _retiredBytesMin = Math.Min(_retiredBytesMin, retiredBytes);
        if (_pinIndex != NoPin && retiredBytes - _retiredBytesMin > pages.Options.ResidentBytesMax / RetiredDivisor)
        {
            Renew();
        }
    }

    private void Renew()
    {
        if (_state is not null)
        {
            _roots ??= PinRoots();
        }

        pages.Epochs.Renew(_pinIndex);
        _retiredBytesMin = 0;
        Renewals++;
    }

    private void End()
    {
        pages.Epochs.EndRenewals(_pinIndex);
        _roots?.Release(isShared: false);
        _roots = null;
        _pinIndex = NoPin;
        _state = null;
    }

    private PagePin PinRoots()
    {
        List<TreeRoot> roots = [];
        for (StoreState? state = _state; state is not null; state = state.Before)
        {
            roots.Add(state.Keys);
        }

        return pages.Pin([.. roots]);
    }

    public readonly struct OpenRead(ReadScope scope) : IDisposable
    {
        public void Dispose() => scope.End();
    }
}
