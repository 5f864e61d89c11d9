using System.Buffers;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Base.Memory;
using Keelson.Store.History;
using Keelson.Store.Mvcc;
using Keelson.Store.Requests;
using Keelson.Store.Tree;

namespace Keelson.Store.Host.Snapshots;

/// <summary>
/// Lock-free reads of the published state, from any thread: a reader enters an epoch, loads the state and reads it. The
/// reading objects are pooled, since they contain cursors.
/// </summary>
internal sealed class StoreReaders(
    PageStore pages, HistoryStore history, EpochGate epochs, Func<StoreState> published)
{
    private const int KeptMax = 64;

    private readonly Lock _lock = new();
    private readonly Stack<ReadTools> _kept = new();
    private readonly RemainingCountCache _counts = new();
    private ReadTools? _spare;
    private int _closed;

    /// <summary>
    /// A compare over at least this many keys is evaluated early, so that it does not block other requests.
    /// </summary>
    public int ComparedKeysMin { get; init; } = int.MaxValue;

    /// <summary>The current version of a key, for the program that owns the store; null if there is none.</summary>
    public KeyValue? Get(ReadOnlySpan<byte> key)
    {
        using EpochPin pin = Enter();
        ReadTools tools = Rent();
        KeyValue? found = tools.Versions.TryGetNewest(ReadView.Of(published()), key, out VersionEntry entry)
            ? entry.Copy(key, entry.ValueIn(history.Read(entry.Modified), key.Length))
            : null;
        Return(tools);
        return found;
    }

    /// <summary>Copies the current value of a key; false if there is none.</summary>
    public bool TryCopyValue(ReadOnlySpan<byte> key, IBufferWriter<byte> destination)
    {
        using EpochPin pin = Enter();
        ReadTools tools = Rent();
        bool found = tools.Versions.TryGetNewest(ReadView.Of(published()), key, out VersionEntry entry);
        if (found)
        {
            destination.Write(entry.ValueIn(history.Read(entry.Modified), key.Length));
        }

        Return(tools);
        return found;
    }

    /// <summary>Serves a RangeRequest; <paramref name="current"/> is what the response header carries.</summary>
    public StoreError Range(scoped in RangeRequest request, ProtoBuffer response, out Revision current)
    {
        using EpochPin pin = Enter();
        ReadTools tools = Rent();
        StoreState state = published();
        current = state.Revision;
        StoreError error = StoreError.ConditionFailed;
        if (state.Admits(request.Permit))
        {
            using ReadScope.OpenRead read = tools.Scope.Begin(pin, state);
            error = tools.Ranges.Execute(ReadView.Of(state), request, response);
        }

        Return(tools);
        return error;
    }

    /// <summary>
    /// How many entries a RangeRequest without a limit would visit, including old versions. Fast for any number.
    /// </summary>
    public long CountEntries(scoped in RangeRequest request)
    {
        using EpochPin pin = Enter();
        KeyInterval interval = request.Interval;
        return interval.IsEmpty
            ? 0
            : TreeCounter.CountEntries(pages, published().Keys, interval.Start, interval.End, interval.ToEnd);
    }

    /// <summary>Reads a range for the program that owns the store: see <see cref="RangeReader.Collect"/>.</summary>
    public StoreError Range(
        scoped in RangeRequest request, List<KeyValue> results, ProtoBuffer response, out Revision current)
    {
        using EpochPin pin = Enter();
        ReadTools tools = Rent();
        StoreState state = published();
        current = state.Revision;
        StoreError error;
        using (tools.Scope.Begin(pin, state))
        {
            error = tools.Ranges.Collect(ReadView.Of(state), request, results, response);
        }

        Return(tools);
        return error;
    }

    /// <summary>An upper bound for the size of the response to a RangeRequest; reads the tree only.</summary>
    public StoreError Measure(scoped in RangeRequest request, out ResponseSize size)
    {
        using EpochPin pin = Enter();
        ReadTools tools = Rent();
        StoreState state = published();
        StoreError error;
        using (tools.Scope.Begin(pin, state))
        {
            error = tools.Ranges.Measure(ReadView.Of(state), request, out size);
        }

        Return(tools);
        return error;
    }

    /// <summary>An upper bound for the size of the response to a deletion that returns the deleted keys.</summary>
    public ResponseSize Measure(scoped in DeleteRangeRequest request)
    {
        using EpochPin pin = Enter();
        ReadTools tools = Rent();
        StoreState state = published();
        ResponseSize size;
        using (tools.Scope.Begin(pin, state))
        {
            size = tools.ResponseSizes.Of(ReadView.Of(state), request);
        }

        Return(tools);
        return size;
    }

    /// <summary>
    /// An upper bound for the size of the response to a validated transaction, whether or not it writes.
    /// </summary>
    public ResponseSize Measure(TxnRequest request)
    {
        using EpochPin pin = Enter();
        ReadTools tools = Rent();
        StoreState state = published();
        ResponseSize size;
        using (tools.Scope.Begin(pin, state))
        {
            size = tools.ResponseSizes.Of(ReadView.Of(state), request);
        }

        Return(tools);
        return size;
    }

    /// <summary>
    /// Evaluates a validated transaction's compares early if they may cover many keys. Returns the request to propose
    /// instead, which blocks others for less time.
    /// </summary>
    public ReadOnlyMemory<byte> CompareEarly(ReadOnlyMemory<byte> txn)
    {
        if (!EarlyCompares.AreIn(new TxnRequest(txn.Span)))
        {
            return txn;
        }

        // The first pass may be slow. The second covers only what has changed meanwhile.
        return CompareEarly(CompareEarly(txn.Span, isCopy: false), isCopy: true);
    }

    private byte[] CompareEarly(ReadOnlySpan<byte> txn, bool isCopy)
    {
        using EpochPin pin = Enter();
        ReadTools tools = Rent();
        var copy = new ProtoBuffer();
        StoreState state = published();
        using (tools.Scope.Begin(pin, state))
        {
            tools.Compares.Copy(ReadView.Of(state), new TxnRequest(txn), isCopy, copy);
        }

        Return(tools);
        byte[] request = copy.Written.ToArray();
        copy.Release();
        return request;
    }

    /// <summary>
    /// Serves a read-only transaction; <paramref name="ranges"/> is the number of ranges that it read.
    /// </summary>
    public StoreError Txn(TxnRequest request, ProtoBuffer response, out Revision current, out int ranges)
    {
        using EpochPin pin = Enter();
        ReadTools tools = Rent();
        StoreState state = published();
        current = state.Revision;
        StoreError error = StoreError.ConditionFailed;
        if (state.Admits(request.Permit))
        {
            using ReadScope.OpenRead read = tools.Scope.Begin(pin, state);
            error = tools.Txns.Execute(ReadView.Of(state), request, response);
        }

        ranges = tools.Txns.Ranges;
        Return(tools);
        return error;
    }

    /// <summary>The settings whose names begin with <paramref name="prefix"/>.</summary>
    public IReadOnlyList<(byte[] Name, byte[] Value)> Settings(ReadOnlySpan<byte> prefix)
    {
        using EpochPin pin = Enter();
        ReadTools tools = Rent();
        List<(byte[] Name, byte[] Value)> settings = SettingsApplier.Read(tools.Cursor, published().Settings, prefix);
        Return(tools);
        return settings;
    }

    /// <summary>Reads settings from one consistent state. The result must not refer to their memory.</summary>
    public T ReadSettings<T>(Func<ISettings, T> read)
    {
        using EpochPin pin = Enter();
        ReadTools tools = Rent();
        T result = read(new SettingsReader(tools.Cursor, published().Settings));
        Return(tools);
        return result;
    }

    /// <summary>The lease and, if requested, the keys attached to it; false when it is unknown.</summary>
    public bool TryGetLease(LeaseId id, ICollection<byte[]>? keys, out LeaseEntry lease)
    {
        using EpochPin pin = Enter();
        ReadTools tools = Rent();
        StoreState state = published();
        bool found = tools.Leases.TryGet(state, id, out lease);
        if (found && keys is not null)
        {
            tools.Leases.CopyKeys(state, id, keys);
        }

        Return(tools);
        return found;
    }

    /// <summary>All lease ids, in order of expiry.</summary>
    public IReadOnlyList<LeaseId> ListLeases()
    {
        using EpochPin pin = Enter();
        ReadTools tools = Rent();
        IReadOnlyList<LeaseId> ids = tools.Leases.List(published());
        Return(tools);
        return ids;
    }

    /// <summary>Writes the raised alarms of a kind as alarms (2) of AlarmResponse.</summary>
    public void Alarms(AlarmKind kind, ProtoBuffer response)
    {
        using EpochPin pin = Enter();
        ReadTools tools = Rent();
        AlarmApplier.Write(tools.Cursor, published().Settings, kind, response);
        Return(tools);
    }

    /// <summary>Refuses new readers and returns when the last one has left.</summary>
    public void Close()
    {
        Interlocked.Exchange(ref _closed, 1);
        SpinWait.SpinUntil(() => !epochs.HasReaders);
    }

    /// <summary>
    /// Checks for a stop after it has entered the epoch, so that <see cref="Close"/> waits for every reader, and also
    /// before, so that refused readers cannot keep it waiting.
    /// </summary>
    /// <exception cref="StoreException">Stopped.</exception>
    public EpochPin Enter()
    {
        if (Volatile.Read(ref _closed) == 0)
        {
            EpochPin pin = epochs.Enter();
            if (Volatile.Read(ref _closed) == 0)
            {
                return pin;
            }

            pin.Dispose();
        }

        throw new StoreException(StoreError.Stopped);
    }

    private ReadTools Rent()
    {
        // Without other readers at the same time the lock is not needed.
        if (Interlocked.Exchange(ref _spare, null) is { } spare)
        {
            return spare;
        }

        lock (_lock)
        {
            if (_kept.TryPop(out ReadTools? tools))
            {
                return tools;
            }
        }

        return new ReadTools(pages, history, _counts, ComparedKeysMin);
    }

    /// <summary>A reader that threw an exception is discarded, since its state is unknown.</summary>
    private void Return(ReadTools tools)
    {
        if (Interlocked.CompareExchange(ref _spare, tools, null) is null)
        {
            return;
        }

        lock (_lock)
        {
            if (_kept.Count < KeptMax)
            {
                _kept.Push(tools);
            }
        }
    }

    private sealed class ReadTools
    {
        public ReadTools(PageStore pages, HistoryStore history, RemainingCountCache counts, int comparedKeysMin)
        {
            Scope = new ReadScope(pages);
            Ranges = new RangeReader(pages, history, Scope, counts);
            Txns = new TxnReader(pages, history, Scope);
            ResponseSizes = new ResponseSizeEstimator(Txns, Ranges);
            Compares = new EarlyCompares(pages, history, Scope) { KeysMin = comparedKeysMin };
            Leases = new LeaseReader(pages);
            Cursor = new TreeCursor(pages);
            Versions = new VersionReader(pages);
        }

        public ReadScope Scope { get; }

        public RangeReader Ranges { get; }

        public TxnReader Txns { get; }

        public ResponseSizeEstimator ResponseSizes { get; }

        public EarlyCompares Compares { get; }

        public LeaseReader Leases { get; }

        public TreeCursor Cursor { get; }

        public VersionReader Versions { get; }
    }
}
