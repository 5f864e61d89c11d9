using Keelson.ApiServer;
using Keelson.ApiServer.Authentication;
using Keelson.ApiServer.Pipeline;
using Keelson.ApiServer.WatchCache;
using Keelson.Rpc.Server;
using Keelson.Simulation.ControlPlane;
using Keelson.Simulation.World;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Simulation.Watches;

/// <summary>
/// Watches of pods by name, namespace, node and label on the real API server. Meanwhile clients come and go, the store
/// lags and compacts, and the server is replaced. Each watch must get exactly its events, and cost little.
/// </summary>
internal sealed class WatchRun(ulong seed, WatchFault fault = WatchFault.None)
{
    private const int Rounds = 3;
    private const int ChangesPerRound = 100;
    private const int WideWatches = 4;
    private const int NarrowWatches = 20;
    private const int Servers = 2;
    private const int AbsenceMillisecondsMax = 5000;
    private const int ClientPort = 40_000;

    /// <summary>
    /// Above the longest pause between catch-up passes, and well below the interval of bookmarks, which would hide a
    /// lost wake-up.
    /// </summary>
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan BookmarkPeriod = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan BookmarkDelayMax = TimeSpan.FromSeconds(2);

    private readonly SeededRandom _random = new(seed);
    private readonly MemoryStore _store = new();
    private readonly TraceHash _trace = new();
    private readonly List<WatchClient> _clients = [];
    private readonly Dictionary<long, string> _firstTypes = [];
    private TimeProvider _time = null!;
    private ApiApplication _server = null!;
    private string? _violation;
    private int _items;
    private bool _isSettled;
    private long? _jointBookmarkAt;

    public WatchFault Fault => fault;

    public PodHistory Pods => field ??= new(_store, _random);

    public StoreLink Link => field ??= new(_random, _time, () => Pods.Revision, fault);

    /// <summary>In some runs, too many to be woken at once.</summary>
    private int RedactedWatches => seed % 16 == 2 ? WatcherSet.SliceSize + 10 : 2;

    public DirectHandler ServerFor(PodQuery query) =>
        new(_server, KnownUser.Of(query.IsRedacted ? "system:keelson-network" : "watcher", ["system:masters"]))
        {
            Port = fault == WatchFault.BookmarksApart ? 1 + _random.Below(ClientPort) : ClientPort,
        };

    public SeedReport Run()
    {
        VirtualThread.Run(RunAsync);
        return new SeedReport(seed, $"a window of {ControlPlaneRun.OptionsOf(seed).EventWindowBytes} bytes")
        {
            Violation = _violation,
            TraceHash = _trace.Value,
            Events = Pods.Count,
            WatchItems = _items,
            VirtualMicroseconds = (long)_time.GetElapsedTime(0).TotalMicroseconds,
            Boots = Servers,
        };
    }

    public void Require(bool holds, string otherwise) => _violation ??= holds ? null : otherwise;

    public void Record(string received)
    {
        _items++;
        _trace.Fold(_time.GetTimestamp());
        _trace.Fold(received);
    }

    /// <summary>A watch has got a bookmark after its first. All watches are on one connection.</summary>
    public void RecordLaterBookmark()
    {
        // A watch that is catching up gets its bookmark late.
        if (!_isSettled)
        {
            return;
        }

        double periods = _time.GetElapsedTime(_jointBookmarkAt ??= _time.GetTimestamp()) / BookmarkPeriod;
        TimeSpan apart = Math.Abs(periods - Math.Round(periods)) * BookmarkPeriod;
        Require(apart <= BookmarkDelayMax, $"a bookmark came {apart} apart from the others of its connection");
    }

    /// <summary>Plants <see cref="WatchFault.FrameSharedAcrossTypes"/>.</summary>
    public string TypeOf(long revision, string sent) =>
        fault != WatchFault.FrameSharedAcrossTypes || _firstTypes.TryAdd(revision, sent) ? sent : _firstTypes[revision];

    private async Task RunAsync(TimeProvider time)
    {
        _time = time;
        _store.Deliver = Link.DeliverAsync;
        await Pods.ChangeAsync();
        await StartServerAsync();
        for (int index = 0; index < WideWatches + NarrowWatches + RedactedWatches; index++)
        {
            PodQuery query =
                index < WideWatches + NarrowWatches ? PodQuery.Draw(_random, index >= WideWatches) : PodQuery.Redacted;
            _clients.Add(new(this, query, time, isProtobuf: _random.Below(3) > 0));
            _ = _clients[^1].RunAsync();
        }

        for (int round = 0; round < Rounds && _violation is null; round++)
        {
            await DisturbAsync();
            if (round == 1)
            {
                await StartServerAsync();
            }

            await CheckAsync();
        }
    }

    /// <summary>All clients move to the new server at once. Its log is empty.</summary>
    private async Task StartServerAsync()
    {
        var http = new HttpServer(new HttpServerOptions { Listen = [] });
        TimeProvider time = fault == WatchFault.SweepStopsEarly ? new TimeWithoutSlices(_time) : _time;
        Link.ServerStart = Pods.Revision;
        ApiServerCore core =
            await ApiServerCore.StartAsync(ControlPlaneRun.OptionsOf(seed), _store, http, time, NullLogger.Instance);
        (_server, _jointBookmarkAt) = (core.Application, null);
        _clients.ForEach(static client => client.Disconnect(TimeSpan.Zero));
    }

    private async Task DisturbAsync()
    {
        (Link.Breaks, _isSettled) = (true, false);
        for (int change = 0; change < ChangesPerRound; change++)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(_random.Below(4) == 0 ? _random.Below(1000) : 0), _time);
            await Pods.ChangeAsync();
            if (_random.Below(4) == 0)
            {
                _clients[_random.Below(_clients.Count)].Disconnect(
                    TimeSpan.FromMilliseconds(_random.Below(AbsenceMillisecondsMax)),
                    _random.Below(4) switch { 0 => 0, 1 => Pods.DrawRevision(), _ => null });
            }

            if (_random.Below(ChangesPerRound) == 0)
            {
                Link.Compacted = Math.Max(Link.Compacted, _random.Below(2) == 0 ? Pods.Revision : Pods.DrawRevision());
            }
        }

        Link.Breaks = false;
    }

    private async Task CheckAsync()
    {
        await Task.Delay(SettleTime, _time);
        _isSettled = true;
        _clients.ForEach(static client => client.RequireCurrent());
        Require(
            Link.ConcurrentPassesMax <= WideWatches + Servers,
            $"{Link.ConcurrentPassesMax} passes over the history at once: narrow watches do not share one");

        // The random part lets the next bookmarks fall among changes.
        int passes = Link.Passes;
        await Task.Delay(BookmarkPeriod + BookmarkDelayMax + TimeSpan.FromSeconds(_random.Below(60)), _time);
        Require(Link.Passes == passes, $"{Link.Passes - passes} passes over the history for watches that were current");
        _clients.ForEach(static client => client.RequireBookmarkWithin(BookmarkPeriod + BookmarkDelayMax));
    }

    /// <summary>Plants <see cref="WatchFault.SweepStopsEarly"/>.</summary>
    private sealed class TimeWithoutSlices(TimeProvider time) : TimeProvider
    {
        public override long TimestampFrequency => time.TimestampFrequency;

        public override long GetTimestamp() => time.GetTimestamp();

        public override DateTimeOffset GetUtcNow() => time.GetUtcNow();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            time.CreateTimer(
                callback, state, dueTime == WatcherSet.SlicePeriod ? Timeout.InfiniteTimeSpan : dueTime, period);
    }
}
