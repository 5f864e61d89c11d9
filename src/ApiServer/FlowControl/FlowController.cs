using System.Diagnostics.Metrics;
using Keelson.ApiServer.Requests;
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
    /// <param name="http">Its response gets headers that identify the schema and the level.</param>
    /// <param name="user">Who it is made for.</param>
    /// <param name="info">What it asks for.</param>
    /// <param name="timeout">Of the whole request.</param>
    public ValueTask<FlowTicket> EnterAsync(HttpContext http, UserInfo user, RequestInfo info, TimeSpan timeout)
    {
        FlowRoute route = Classify(user, info);
        http.Response.Headers["X-Kubernetes-Pf-Flowschema-Uid"] = route.Schema.Metadata.Uid;
        http.Response.Headers["X-Kubernetes-Pf-Prioritylevel-Uid"] = route.LevelUid;
        FlowSeries? series = route.Series.Value;
        if (route.Level.Limits.IsExempt)
        {
            return new(CreateTicket(series, null, TimeSpan.Zero));
        }

        SeatClaim claim;
        lock (_lock)
        {
            claim = _table.Claim(route.Level, route.Schema.Metadata.Name, route.Distinguish(user, info));
        }

        return claim.Seated is null
            ? new(CreateTicket(series, claim, TimeSpan.Zero))
            : WaitAsync(series, claim, timeout / WaitDivisor, http.RequestAborted);
    }

    /// <param name="claim">Releases its seat, if it has one.</param>
    /// <param name="since">When it was seated.</param>
    /// <param name="isEnd">The request is over.</param>
    public void Leave(SeatClaim claim, long since, bool isEnd)
    {
        TimeSpan elapsed = _time.GetElapsedTime(since);
        lock (_lock)
        {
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
        FlowSeries? series, SeatClaim claim, TimeSpan longest, CancellationToken aborted)
    {
        long began = _time.GetTimestamp();
        series?.Waiting.Add(1);
        await claim.Seated!.Task.WaitAsync(longest, _time, aborted)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        lock (_lock)
        {
            SeatTable.Abandon(claim);
        }

        series?.Waiting.Add(-1);
        return CreateTicket(series, claim, _time.GetElapsedTime(began));
    }

    private FlowTicket CreateTicket(FlowSeries? series, SeatClaim? claim, TimeSpan waited)
    {
        if (claim is null or { State: ClaimState.Seated })
        {
            series?.Begin(waited);
        }
        else
        {
            series?.Refuse(claim.State, waited);
        }

        return new FlowTicket(this, series, claim, _time.GetTimestamp());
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
