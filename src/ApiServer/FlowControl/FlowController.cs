using System.Diagnostics.Metrics;
using Keelson.ApiServer.Requests;
using Keelson.Base.Tasks;
using Keelson.Objects.FlowcontrolV1;
using Keelson.Validation.Cluster;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.FlowControl;

/// <summary>
/// Priority and fairness: sorts each request into a level and a flow, and makes it wait for a seat (apiserver,
/// pkg/server/filters/priority-and-fairness.go).
/// </summary>
internal sealed class FlowController
{
    private const int SeriesMax = 1000;

    /// <summary>A request waits at most a quarter of its timeout, so that enough is left to serve it.</summary>
    private const int WaitDivisor = 4;

    private readonly Lock _lock = new();
    private readonly Dictionary<(string Schema, string Level), FlowSeries> _series = [];
    private readonly SeatTable _table;
    private readonly long _seats;
    private readonly Meter _meter;
    private readonly TimeProvider _time;

    /// <summary>In the order of their precedence; one of them is catch-all.</summary>
    private volatile FlowRoute[] _routes = [];

    /// <summary>Deleted levels that may still have requests.</summary>
    private PriorityLevel[] _deleted = [];

    /// <param name="seats">How many requests run at a time, exempt ones aside.</param>
    /// <param name="threadsPerFlow">How many threads may work for one flow.</param>
    public FlowController(long seats, int threadsPerFlow, Meter meter, TimeProvider time)
    {
        (_seats, _table, _meter, _time) = (seats, new SeatTable(threadsPerFlow), meter, time);
        Configure([], []);
        meter.CreateObservableGauge(
            $"{FlowSeries.Prefix}nominal_limit_seats",
            () => _table.Levels.Select(static level => new Measurement<long>(
                level.Limits.Nominal, new KeyValuePair<string, object?>("priority_level", level.Name))),
            null,
            "Nominal number of seats of each priority level.");
    }

    private IEnumerable<PriorityLevel> Quiescing => _deleted.Where(static level => !level.Journal.IsIdle);

    /// <summary>
    /// Mandatory objects apply even while they are deleted; schemas whose level is missing are ignored.
    /// </summary>
    public void Configure(IEnumerable<FlowSchema> schemas, IEnumerable<PriorityLevelConfiguration> levels)
    {
        Dictionary<string, PriorityLevelConfiguration> all =
            WithMandatory(levels, DefaultFlows.Levels).ToDictionary(static level => level.Metadata.Name);
        long shares = all.Values.Sum(static level => LevelLimits.SharesOf(level.Spec));
        lock (_lock)
        {
            _deleted = [.. Quiescing.Concat(_table.Levels.Where(level => !all.ContainsKey(level.Name)))];
            _table.Configure(all.Select(level => (level.Key, LevelLimits.Of(level.Value.Spec, _seats, shares))));
            _routes =
            [
                .. (from schema in WithMandatory(schemas, DefaultFlows.Schemas)
                    join level in _table.Levels on schema.Spec.PriorityLevelConfiguration.Name equals level.Name
                    let series = new Lazy<FlowSeries?>(() => FindSeries(schema.Metadata.Name, level.Name))
                    select new FlowRoute(schema, level, all[level.Name].Metadata.Uid, series))
                    .OrderBy(static route => route.Schema.Spec.MatchingPrecedence)
                    .ThenBy(static route => route.Schema.Metadata.Name, StringComparer.Ordinal),
            ];
        }
    }

    /// <summary>Returns when the request has a seat or is refused.</summary>
    /// <param name="http">The response gets headers that identify the schema and the level.</param>
    /// <param name="user">Who the request is made for.</param>
    /// <param name="info">What the request asks for.</param>
    /// <param name="timeout">The timeout of the whole request.</param>
    public ValueTask<FlowTicket> EnterAsync(HttpContext http, UserInfo user, RequestInfo info, TimeSpan timeout)
    {
        FlowRoute route = Classify(user, info);
        http.Response.Headers["X-Kubernetes-Pf-Flowschema-Uid"] = route.Schema.Metadata.Uid;
        http.Response.Headers["X-Kubernetes-Pf-Prioritylevel-Uid"] = route.LevelUid;
        FlowSeries? series = route.Series.Value;
        var request = new LinkedListNode<FlowRequest>(new(route, user, info, _time.GetUtcNow()));
        lock (_lock)
        {
            request.ValueRef.Claim = route.Level.Limits.IsExempt
                ? null
                : _table.Claim(route.Level, route.Schema.Metadata.Name, route.Distinguish(user, info));
            route.Level.Journal.Add(request);
        }

        return request.ValueRef.Claim?.Seated is null
            ? new(CreateTicket(series, request, TimeSpan.Zero))
            : WaitAsync(series, request, timeout / WaitDivisor, http.RequestAborted);
    }

    /// <summary>All levels at one moment.</summary>
    public LevelSnapshot[] Snapshot()
    {
        lock (_lock)
        {
            return
            [
                .. _table.Levels.Concat(Quiescing).Select(level => level.Journal.Snapshot(
                    level.Name, hasQueues: level.Limits.WaitingMax > 0, isQuiescing: _deleted.Contains(level))),
            ];
        }
    }

    /// <param name="request">Releases its seat, if it has one.</param>
    /// <param name="since">When the request was seated.</param>
    /// <param name="isEnd">The request is over.</param>
    public void Leave(LinkedListNode<FlowRequest> request, long since, bool isEnd)
    {
        TimeSpan elapsed = _time.GetElapsedTime(since);
        lock (_lock)
        {
            LevelJournal.Remove(request);
            if (request.ValueRef.Claim is not { } claim)
            {
                return;
            }

            _table.ReleaseSeat(claim, elapsed);
            if (isEnd)
            {
                SeatTable.End(claim);
            }
        }
    }

    private static IEnumerable<T> WithMandatory<T>(IEnumerable<T> stored, IEnumerable<T> defaults)
        where T : KubernetesObject => stored
            .Concat(defaults.Where(static item => DefaultFlows.IsMandatory(item.Metadata.Name)))
            .DistinctBy(static item => item.Metadata.Name);

    private FlowRoute Classify(UserInfo user, RequestInfo info)
    {
        FlowRoute[] routes = _routes;
        foreach (FlowRoute route in routes)
        {
            if (FlowMatching.Matches(route.Schema.Spec, user, info))
            {
                return route;
            }
        }

        // An impersonated user can be in neither of the groups that catch-all names.
        return Array.Find(routes, static route => route.Schema.Metadata.Name == DefaultFlows.CatchAll) ?? routes[^1];
    }

    private async ValueTask<FlowTicket> WaitAsync(
        FlowSeries? series, LinkedListNode<FlowRequest> request, TimeSpan longest, CancellationToken aborted)
    {
        SeatClaim claim = request.Value.Claim!;
        long began = _time.GetTimestamp();
        series?.Waiting.Add(1);
        // A timeout or an aborted request shows in the claim, which is examined below.
        await claim.Seated!.Task.WaitAsync(longest, _time, aborted)
            .IgnoreFailure();
        DateTimeOffset now = _time.GetUtcNow();
        lock (_lock)
        {
            SeatTable.Abandon(claim);
            claim.Flow.Level.Journal.Settle(request, now, aborted.IsCancellationRequested);
        }

        series?.Waiting.Add(-1);
        return CreateTicket(series, request, _time.GetElapsedTime(began));
    }

    private FlowTicket CreateTicket(FlowSeries? series, LinkedListNode<FlowRequest> request, TimeSpan waited)
    {
        SeatClaim? claim = request.ValueRef.Claim;
        if (claim is null or { State: ClaimState.Seated })
        {
            series?.Begin(waited);
        }
        else
        {
            series?.Refuse(claim.State, waited);
        }

        return new FlowTicket(this, series, request, _time.GetTimestamp());
    }

    private FlowSeries? FindSeries(string schema, string level)
    {
        lock (_series)
        {
            return _series.TryGetValue((schema, level), out FlowSeries? known) ? known
                : _series.Count < SeriesMax ? _series[(schema, level)] = new FlowSeries(_meter, schema, level)
                : null;
        }
    }
}
