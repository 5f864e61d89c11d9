using Keelson.Chaos.Faults;
using Keelson.Chaos.Masters.Checking;
using Keelson.Chaos.Masters.Clients;
using Keelson.Chaos.Masters.History;
using Keelson.Chaos.Masters.Machines;
using Keelson.Chaos.Masters.Reporting;
using Keelson.Chaos.Servers;

namespace Keelson.Chaos.Masters;

/// <summary>
/// Runs clients, workloads and faults against a control plane, then checks the history and writes the report.
/// </summary>
internal sealed class MastersRun(ChaosOptions options, Testbed testbed, RunClock clock)
{
    /// <summary>Small enough to be filled within a minute.</summary>
    public const long QuotaBytes = 100_000_000;

    /// <summary>A round has overlapping faults for this long, and then each outage once.</summary>
    private static readonly TimeSpan FaultsPerRound = TimeSpan.FromSeconds(110);

    private readonly OutageRunner _outages = new(testbed, clock, options.Seed);
    private readonly ObjectWorkload _objects = new(options, testbed.Masters, clock);
    private readonly WorkloadUser _workloads = new(testbed.Masters, options);
    private readonly RuntimeObserver _runtimes = new(testbed.Runtimes, clock);
    private readonly FaultRunner _masterFaults = new(testbed.Servers, testbed.Network, clock);
    private readonly FaultRunner _nodeFaults = new(testbed.Servers, testbed.Network, clock) { Power = testbed };
    private readonly List<string> _unsettled = [];

    /// <summary>
    /// Master faults last up to ten seconds, so that some outlast the leases. Node faults run concurrently, and one in
    /// five lasts up to 100 seconds: after 50 a node counts as lost.
    /// </summary>
    public static (IReadOnlyList<Fault> OfMasters, IReadOnlyList<Fault> OfNodes) Plan(ChaosOptions options, int nodes)
    {
        IEnumerable<Fault> ofMasters = FaultPlan.Make(
            options with { Members = Testbed.MasterCount }, canCut: true, static _ => (Wait: 3, Length: 2));
        IEnumerable<Fault> ofNodes = nodes == 0 ? [] : FaultPlan.Make(
            options with { Members = nodes, Seed = options.Seed + 1 },
            canCut: true,
            static random => (Wait: 4, Length: random.Next(5) == 0 ? 20 : 2),
            areNodes: true);
        return (
            [.. ofMasters],
            [
                .. ofNodes.Select(static fault =>
                    fault with { Members = [.. fault.Members.Select(static node => Testbed.MasterCount + node)] }),
            ]);
    }

    /// <summary>Returns whether all guarantees held.</summary>
    public async Task<bool> RunAsync(CancellationToken stopping)
    {
        RunHistory history = await RecordAsync(stopping);
        int unknown = history.Calls.Count(static call => call.Outcome == ObjectOutcome.Unknown);
        clock.Log($"{history.Calls.Count} calls, {unknown} of them without an answer, "
            + $"{history.Watches.Sum(static session => session.Events.Count)} events, "
            + $"{history.Containers.Count} containers of the StatefulSet: checking");
        IReadOnlyList<Anomaly> anomalies = ControlPlaneChecker.Check(history);
        await File.WriteAllTextAsync(
            Path.Combine(Sandbox.Folder, ReportPage.FileName),
            new ReportPage(
                history, anomalies, [.. testbed.Servers.Select(static process => process.Name)], options.Seed).Render(),
            CancellationToken.None);
        foreach (Anomaly first in anomalies.DistinctBy(static anomaly => anomaly.Guarantee))
        {
            clock.Log($"ANOMALY {first}");
        }

        if (testbed.Runtimes.Count > 0 && _unsettled.Count == 0)
        {
            await WorkloadUser.RemoveAllAsync(testbed.Masters[0].Api);
        }

        return anomalies.Count == 0;
    }

    private async Task<RunHistory> RecordAsync(CancellationToken stopping)
    {
        using var calling = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        using var watching = new CancellationTokenSource();
        await _workloads.CreateAsync();
        Task<List<LeaderSample>> leaders = new Leadership(testbed.Masters).FollowAsync(clock, watching.Token);
        Task polling = _runtimes.RunAsync(watching.Token);
        (Task calls, Task watches) = await _objects.StartAsync(calling.Token, watching.Token);
        var recovery = new RecoveryCheck(testbed, clock, FindUnsettledAsync);
        await RecordFailureAsync(() => RunRoundsAsync(recovery, stopping));
        await calling.CancelAsync();
        await calls;
        if (_unsettled.Count == 0)
        {
            await RecordFailureAsync(_objects.WaitForFinalWriteAsync);
        }

        await watching.CancelAsync();
        await Task.WhenAll(leaders, polling, watches);
        return _objects.Record() with
        {
            Containers = [.. _runtimes.Spans.Where(static span => span.Pod.Split('-')[0] == WorkloadUser.SetName)],
            Faults = [.. _masterFaults.Spans, .. _nodeFaults.Spans, .. _outages.Spans],
            Leaders = await leaders,
            Unsettled = _unsettled,
            Recoveries = recovery.Times,
            Ended = clock.Now,
        };
    }

    /// <summary>
    /// A server that exits or never recovers is an anomaly. The rest of the history is still checked.
    /// </summary>
    private async Task RecordFailureAsync(Func<Task> step)
    {
        try
        {
            await step();
        }
        catch (Exception exception) when (exception is MemberEndedException or TimeoutException)
        {
            _unsettled.Add(exception.Message);
        }
    }

    private async Task RunRoundsAsync(RecoveryCheck recovery, CancellationToken stopping)
    {
        TimeSpan end = clock.Now + options.Duration;
        bool GoesOn() => clock.Now < end && !stopping.IsCancellationRequested;
        for (int round = 0; GoesOn(); round++)
        {
            TimeSpan length = end - clock.Now < FaultsPerRound ? end - clock.Now : FaultsPerRound;
            ChaosOptions next = options with { Seed = options.Seed + (2 * round), Duration = length };
            await WhileWorkloadsChangeAsync(RunFaultsAsync(next, stopping));
            await recovery.RunAsync();
            foreach (FaultKind kind in _outages.Choose(options.Faults).TakeWhile(_ => GoesOn()))
            {
                await WhileWorkloadsChangeAsync(_outages.RunAsync(kind));
                await recovery.RunAsync();
            }
        }
    }

    private Task RunFaultsAsync(ChaosOptions round, CancellationToken stopping)
    {
        (IReadOnlyList<Fault> ofMasters, IReadOnlyList<Fault> ofNodes) =
            Plan(round, testbed.Machines.Count - Testbed.MasterCount);
        return Task.WhenAll(
            _masterFaults.RunAsync(ofMasters, stopping),
            _nodeFaults.RunAsync(ofNodes, stopping),
            // The last fault may end early, and a short run would then get an outage.
            Polling.SleepAsync(round.Duration < FaultsPerRound ? round.Duration : default, stopping));
    }

    private async Task WhileWorkloadsChangeAsync(Task faults)
    {
        using var changing = new CancellationTokenSource();
        Task changes = _workloads.RunAsync(changing.Token);
        await Task.WhenAny(faults);
        await changing.CancelAsync();
        await Task.WhenAll(changes, faults);
    }

    private async Task<string[]> FindUnsettledAsync(CancellationToken cancellation)
    {
        ControlPlaneState state = await WorkloadUser.ReadAsync(testbed.Masters[0].Api, cancellation);
        return [.. (state with { Running = _runtimes.Running }).FindUnsettled()];
    }
}
