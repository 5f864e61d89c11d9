using Keelson.Base.Identity;
using Keelson.Base.Memory;
using Keelson.Store.Host.Order;
using Keelson.Store.Mvcc;

namespace Keelson.Store.Host.Snapshots;

/// <summary>Applies requests to a store that is being restored, each as a batch of its own.</summary>
internal sealed class RestoredState(StoreParts parts, WorkingState working, BulkLoad load, StoreState loaded)
    : IRestoredState
{
    private readonly StateMachine _machine = new(parts.Pages, parts.History, working);
    private readonly LeaseReader _leases = new(parts.Pages);
    private readonly BatchWriter _batch = new();
    private StoreState _state = loaded;

    public void Apply(RequestKind kind, ReadOnlySpan<byte> request)
    {
        _batch.Clear();
        _batch.Add(
            RequestKind.Conditional, kind == RequestKind.Conditional ? request : ConditionalRequest.Of(kind, request));
        _batch.Finish(clusterTimeMilliseconds: 0);
        using (parts.Epochs.Enter())
        {
            _state = _machine.Apply(_state.AppliedIndex, _state.AppliedTerm, _batch.Payload, outcomes: null);
        }

        load.End(_state);
    }

    public IReadOnlyList<(byte[] Name, byte[] Value)> ReadSettings(ReadOnlySpan<byte> prefix)
    {
        using EpochPin pin = parts.Epochs.Enter();
        return SettingsApplier.Read(working.Cursor, working.Settings.Root, prefix);
    }

    public IReadOnlyList<LeaseId> ListLeases()
    {
        using EpochPin pin = parts.Epochs.Enter();
        return _leases.List(_state);
    }

    public IReadOnlyCollection<byte[]> KeysOf(LeaseId lease)
    {
        using EpochPin pin = parts.Epochs.Enter();
        List<byte[]> keys = [];
        _leases.CopyKeys(_state, lease, keys);
        return keys;
    }
}
