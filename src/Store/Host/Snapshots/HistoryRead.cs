using Keelson.Base;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Base.Memory;
using Keelson.Store.Host.Order;
using Keelson.Store.Mvcc;
using Keelson.Store.Watch;

namespace Keelson.Store.Host.Snapshots;

/// <summary>
/// A read of the history in many steps, at a client's pace. It sees the history as it was at its start, whatever is
/// compacted meanwhile, unless it pauses for too long (<see cref="RevisionPins.EndPaused"/>).
/// </summary>
internal sealed class HistoryRead : IDisposable
{
    private readonly StoreParts _parts;
    private readonly StoreReaders _readers;
    private readonly Func<StoreState> _published;
    private readonly RevisionPin _pin;

    public HistoryRead(StoreParts parts, StoreReaders readers, RevisionPins pins, Func<StoreState> published)
    {
        (_parts, _readers, _published) = (parts, readers, published);
        _pin = pins.Pin();
        _pin.GivesWay = true;
        CompactRevision = new Revision(published().Whole.CompactRevision);
        _pin.RetainFrom(CompactRevision.Value);
    }

    /// <summary>The oldest revision that this read can see.</summary>
    public Revision CompactRevision { get; }

    /// <param name="outline">Was written after the start of this read.</param>
    public OutlineReader Open(ProtoBuffer outline, bool isTxn) => new(_parts.History, outline.WrittenMemory, isTxn);

    /// <param name="windowBytes">How many bytes of events with previous values may be read ahead.</param>
    public RevisionEvents Open(WatchItem.LargeRevision item, long windowBytes = 0)
    {
        Invariant.Require(item.Revision >= CompactRevision);
        var previous = new PreviousValues(_parts.Pages, _parts.History, () => _published().Whole)
        {
            RetainedFrom = CompactRevision.Value,
        };
        return new RevisionEvents(_parts.History, previous, item, windowBytes);
    }

    /// <summary>
    /// Returns the parts that a reader writes. Each is valid until the next, and its buffer may be released before.
    /// </summary>
    /// <exception cref="StoreException">Stopped. Compacted: a step took too long.</exception>
    public IEnumerable<ProtoBuffer> PartsOf(Func<ProtoBuffer, bool> read)
    {
        var part = new ProtoBuffer();
        while (Step(read, part))
        {
            yield return part;
            part.Clear();
        }

        part.Release();
    }

    /// <summary>Returns an empty part after each step of the measuring.</summary>
    public IEnumerable<ProtoBuffer> StepsOf(RevisionEvents measured) => PartsOf(_ => measured.Measure());

    public void Dispose() => _pin.Dispose();

    private bool Step(Func<ProtoBuffer, bool> read, ProtoBuffer part)
    {
        using EpochPin epoch = _readers.Enter();
        // Without this check, a value that was reclaimed after the pin's end would look like damage.
        _pin.Renew();
        bool hasPart = read(part);
        _pin.Renew();
        return hasPart;
    }
}
