using Keelson.Bench.Load.Driving;
using Keelson.Bench.Load.Reports;
using Keelson.Bench.Load.Servers;
using Keelson.Bench.Load.Workloads;

namespace Keelson.Bench.Load.Commands;

/// <summary>Starts a fresh cluster for each round. One whose data is only read keeps running between them.</summary>
internal sealed class LaunchedLoad(ServerKind kind, Values values) : ILoadTarget, IDisposable
{
    private ClusterProcess? _cluster;

    public string Name => kind.Name;

    public Task<Measurement> MeasureAsync(WorkloadPlan plan, SessionOptions options) => Task.FromResult(Use(
        plan,
        target => Session.Measure(
            target,
            plan.Make(),
            Session.WarmUp(target, plan, options) with { CountsSystemCalls = !values.IsUntraced })));

    public double? CountSyncs(WorkloadPlan plan) => values.IsUntraced || values.Members > 1 || !plan.Make().ChangesData
        ? null
        : Use(plan, target => Session.CountSyncs(target, plan.Make(), values.Session));

    public void Dispose()
    {
        _cluster?.Dispose();
        _cluster = null;
    }

    private T Use<T>(WorkloadPlan plan, Func<Target, T> measure)
    {
        if (_cluster is null)
        {
            _cluster = ClusterProcess.StartFresh(kind, values.DataRoot, Math.Max(values.Members, 1));
            Session.Prepare(_cluster.Target(Route.Leader), plan);
            _cluster.EndLoading(measuresReads: !plan.Make().ChangesData);
        }

        T result = measure(_cluster.Target(values.Through));
        if (plan.Make().ChangesData)
        {
            Dispose();
        }

        return result;
    }
}
