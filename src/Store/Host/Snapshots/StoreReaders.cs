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
internal sealed partial class StoreReaders(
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
        using StateRead read = Begin();
        KeyValue? found = read.Tools.Versions.TryGetNewest(read.View, key, out VersionEntry entry)
            ? entry.Copy(key, entry.ValueIn(history.Read(entry.Modified), key.Length))
            : null;
        return read.Complete(found);
    }

    /// <summary>Copies the current value of a key; false if there is none.</summary>
    public bool TryCopyValue(ReadOnlySpan<byte> key, IBufferWriter<byte> destination)
    {
        using StateRead read = Begin();
        bool found = read.Tools.Versions.TryGetNewest(read.View, key, out VersionEntry entry);
        if (found)
        {
            destination.Write(entry.ValueIn(history.Read(entry.Modified), key.Length));
        }

        return read.Complete(found);
    }

    /// <summary>Serves a RangeRequest; <paramref name="current"/> is what the response header carries.</summary>
    public StoreError Range(scoped in RangeRequest request, ProtoBuffer response, out Revision current)
    {
        using StateRead read = Begin();
        current = read.State.Revision;
        StoreError error = read.State.Admits(request.Permit)
            ? read.Tools.Ranges.Execute(read.View, request, response)
            : StoreError.ConditionFailed;
        return read.Complete(error);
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
        using StateRead read = Begin();
        current = read.State.Revision;
        return read.Complete(read.Tools.Ranges.Collect(read.View, request, results, response));
    }

    /// <summary>An upper bound for the size of the response to a RangeRequest; reads the tree only.</summary>
    public StoreError Measure(scoped in RangeRequest request, out ResponseSize size)
    {
        using StateRead read = Begin();
        return read.Complete(read.Tools.Ranges.Measure(read.View, request, out size));
    }

    /// <summary>An upper bound for the size of the response to a deletion that returns the deleted keys.</summary>
    public ResponseSize Measure(scoped in DeleteRangeRequest request)
    {
        using StateRead read = Begin();
        return read.Complete(read.Tools.ResponseSizes.Of(read.View, request));
    }

    /// <summary>
    /// An upper bound for the size of the response to a validated transaction, whether or not it writes.
    /// </summary>
    public ResponseSize Measure(TxnRequest request)
    {
        using StateRead read = Begin();
        return read.Complete(read.Tools.ResponseSizes.Of(read.View, request));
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
        using StateRead read = Begin();
        var copy = new ProtoBuffer();
        read.Tools.Compares.Copy(read.View, new TxnRequest(txn), isCopy, copy);
        byte[] request = copy.Written.ToArray();
        copy.Release();
        return read.Complete(request);
    }

    /// <summary>
    /// Serves a read-only transaction; <paramref name="ranges"/> is the number of ranges that it read.
    /// </summary>
    public StoreError Txn(TxnRequest request, ProtoBuffer response, out Revision current, out int ranges)
    {
        using StateRead read = Begin();
        current = read.State.Revision;
        StoreError error = read.State.Admits(request.Permit)
            ? read.Tools.Txns.Execute(read.View, request, response)
            : StoreError.ConditionFailed;
        ranges = read.Tools.Txns.Ranges;
        return read.Complete(error);
    }

    /// <summary>The settings whose names begin with <paramref name="prefix"/>.</summary>
    public IReadOnlyList<(byte[] Name, byte[] Value)> Settings(ReadOnlySpan<byte> prefix)
    {
        using StateRead read = Begin();
        return read.Complete(SettingsApplier.Read(read.Tools.Cursor, read.State.Settings, prefix));
    }

    /// <summary>Reads settings from one consistent state. The result must not refer to their memory.</summary>
    public T ReadSettings<T>(Func<ISettings, T> select)
    {
        using StateRead read = Begin();
        return read.Complete(select(new SettingsReader(read.Tools.Cursor, read.State.Settings)));
    }

    /// <summary>The lease and, if requested, the keys attached to it; false when it is unknown.</summary>
    public bool TryGetLease(LeaseId id, ICollection<byte[]>? keys, out LeaseEntry lease)
    {
        using StateRead read = Begin();
        bool found = read.Tools.Leases.TryGet(read.State, id, out lease);
        if (found && keys is not null)
        {
            read.Tools.Leases.CopyKeys(read.State, id, keys);
        }

        return read.Complete(found);
    }

    /// <summary>All lease ids, in order of expiry.</summary>
    public IReadOnlyList<LeaseId> ListLeases()
    {
        using StateRead read = Begin();
        return read.Complete(read.Tools.Leases.List(read.State));
    }

    /// <summary>Writes the raised alarms of a kind as alarms (2) of AlarmResponse.</summary>
    public void Alarms(AlarmKind kind, ProtoBuffer response)
    {
        using StateRead read = Begin();
        AlarmApplier.Write(read.Tools.Cursor, read.State.Settings, kind, response);
        read.Complete();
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

    private StateRead Begin()
    {
        // Renting comes first because it may throw, which would leak the pin.
        ReadTools tools = Rent();
        EpochPin pin = Enter();
        return new StateRead(this, tools, pin, published());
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

    /// <summary>One read of one state, whose memory stays valid until this is disposed.</summary>
    private ref struct StateRead
    {
        private readonly StoreReaders _owner;
        private readonly ReadScope.OpenRead _scope;
        private EpochPin _pin;

        public StateRead(StoreReaders owner, ReadTools tools, EpochPin pin, StoreState state)
        {
            _owner = owner;
            _pin = pin;
            _scope = tools.Scope.Begin(pin, state);
            tools.IsReusable = false;
            Tools = tools;
            State = state;
        }

        public ReadTools Tools { get; }

        public StoreState State { get; }

        public readonly ReadView View => ReadView.Of(State);

        /// <summary>Lets the next read have the tools. After an exception their state is unknown.</summary>
        public readonly void Complete() => Tools.IsReusable = true;

        /// <inheritdoc cref="Complete()"/>
        public readonly T Complete<T>(T result)
        {
            Complete();
            return result;
        }

        public void Dispose()
        {
            try
            {
                _scope.Dispose();
            }
            finally
            {
                _pin.Dispose();
            }

            if (Tools.IsReusable)
            {
                _owner.Return(Tools);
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
            Versions = new VersionReader(pages, Scope);
            Items = new VersionReader(pages, Scope);
        }

        public bool IsReusable { get; set; }

        public ReadScope Scope { get; }

        public RangeReader Ranges { get; }

        public TxnReader Txns { get; }

        public ResponseSizeEstimator ResponseSizes { get; }

        public EarlyCompares Compares { get; }

        public LeaseReader Leases { get; }

        public TreeCursor Cursor { get; }

        public VersionReader Versions { get; }

        /// <summary>For single keys, while <see cref="Versions"/> walks an index.</summary>
        public VersionReader Items { get; }
    }
}
