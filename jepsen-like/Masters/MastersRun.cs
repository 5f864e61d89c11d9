using Keelson.Chaos.Checking;
using Keelson.Chaos.Faults;
using Keelson.Chaos.Kubernetes;
using Keelson.Chaos.Masters.Checking;
using Keelson.Chaos.Masters.Clients;
using Keelson.Chaos.Masters.Machines;
using Keelson.Chaos.Reporting;
using Keelson.Chaos.Servers;

namespace Keelson.Chaos.Masters;

/// <summary>
/// Runs clients, workloads and faults against a control plane, then checks the history and writes the report.
/// </summary>
/// <param name="probes">Null if the run does not check that pods can be reached.</param>
internal sealed class MastersRun(
    ChaosOptions options, Testbed testbed, RunClock clock, ProbePods? probes, Kubectl kubectl)
{
    /// <summary>Small enough to be filled within a minute.</summary>
    public const long QuotaBytes = 100_000_000;

    /// <summary>A round has overlapping faults for this long, and then each outage once.</summary>
    private static readonly TimeSpan FaultsPerRound = TimeSpan.FromSeconds(110);

    private readonly OutageRunner _outages =
        new(testbed, clock, options.Seed, new QuietOutage(testbed, clock, new(testbed, clock, probes), kubectl));

    private readonly ChaosTotals _totals = new();
    private readonly WorkloadUser _workloads = new(testbed.Masters, options);
    private readonly RuntimeObserver _runtimes = new(testbed.Runtimes, clock);
    private readonly FaultRunner _masterFaults = new(testbed.Servers, testbed.Network, clock);
    private readonly FaultRunner _nodeFaults = new(testbed.Servers, testbed.Network, clock) { Power = testbed };
    private readonly List<string> _unsettled = [];
    private int _rounds;

    /// <summary>
    /// Master faults last up to ten seconds, so that some outlast the leases. Node faults run concurrently, and one in
    /// five lasts up to 100 seconds: after 50 a node counts as lost.
    /// </summary>
    public static (IReadOnlyList<Fault> OfMasters, IReadOnlyList<Fault> OfNodes) Plan(ChaosOptions options, int nodes)
    {
        IEnumerable<Fault> ofMasters = FaultPlan.Make(
            options with { Members = Testbed.MasterCount }, static _ => (Wait: 3, Length: 2));
        IEnumerable<Fault> ofNodes = nodes == 0 ? [] : FaultPlan.Make(
            options with { Members = nodes, Seed = options.Seed + 1 },
            static random => (Wait: 4, Length: random.Next(5) == 0 ? 20 : 2),
            areNodes: true);
        return (
            [.. ofMasters],
            [
                .. ofNodes.Select(static fault =>
                    fault with { Members = [.. fault.Members.Select(static node => Testbed.MasterCount + node)] }),
            ]);
    }

    /// <summary>Returns whether the run found no violation.</summary>
    public async Task<bool> RunAsync(RunRecord run, CancellationToken stopping)
    {
        run.Begin(Sandbox.Folder);
        await run.TryAsync(async () => run.Add(await RecordAsync(stopping)), stopping);
        run.End(stopping.IsCancellationRequested);

        if (testbed.Runtimes.Count > 0 && _unsettled.Count == 0)
        {
            await WorkloadUser.RemoveAllAsync(testbed.Masters[0].Api);
            if (probes is not null)
            {
                await probes.RemoveAsync();
            }
        }

        return run.Chaos is [{ Violations: [] }];
    }

    private FaultRecord[] ListFaults() =>
    [
        .. from span in _masterFaults.Spans.Concat(_nodeFaults.Spans).Concat(_outages.Spans)
           orderby span.Began
           group span by (span.Kind, span.Began) into fault
           let names = fault.Select(static span => span.Server).ToArray()
           let masters = testbed.Masters.Count(master => names.Contains(master.Name))
           let aim = masters switch { 0 => "node", 1 => "master", _ => "majority" }
           let end = fault.First().Ended.TotalSeconds
           select new FaultRecord($"{fault.Key.Kind}", aim, names, fault.Key.Began.TotalSeconds)
           {
               To = end,
               Until = end,
           },
    ];

    private async Task<ChaosRecord> RecordAsync(CancellationToken stopping)
    {
        using var watching = new CancellationTokenSource();
        await _workloads.CreateAsync();
        if (probes is not null)
        {
            await probes.CreateAsync();
        }

        Task<List<LeaderSample>> leaders = new Leadership(testbed.Masters).FollowAsync(clock, watching.Token);
        Task polling = _runtimes.RunAsync(watching.Token);
        var audit = new StatusAudit(testbed, clock, probes);
        Task auditing = audit.RunAsync(watching.Token);
        var recovery = new RecoveryCheck(testbed, clock, FindUnsettledAsync, probes);
        TimeSpan end = clock.Now + options.Duration;
        for (int stretch = 0; stretch == 0 || (GoesOn(end, stopping) && _unsettled.Count == 0); stretch++)
        {
            try
            {
                await RecordFailureAsync(() => RunStretchAsync(stretch, recovery, end, stopping));
            }
            catch (OperationCanceledException) when (stretch > 0 && stopping.IsCancellationRequested)
            {
                // Ctrl+C came between two stretches. The earlier ones are still reported.
            }
        }

        await watching.CancelAsync();
        await Task.WhenAll(leaders, polling, auditing);
        _unsettled.AddRange(audit.Lies);
        clock.Log($"the status was asked {audit.Verdicts} times while clients had failed for a minute");
        // Containers outlive stretches, and are few.
        var rest = new RunHistory
        {
            Containers = [.. _runtimes.Spans.Where(static span => span.Pod.Split('-')[0] == WorkloadUser.SetName)],
            Unsettled = _unsettled,
            Ended = clock.Now,
        };
        Findings findings = ControlPlaneChecker.Judge(rest);
        double slowest = recovery.Times.DefaultIfEmpty().Max().TotalSeconds;
        findings.Cover(Guarantee.OnePerOrdinal, null, (rest.Containers.Count, 2, "containers"));
        findings.Cover(Guarantee.Converges, null, (recovery.Times.Count, 1, $"times, within {slowest:0} s"));
        _totals.Add(findings, ListFaults());
        return _totals.ToRecord("keelson", await leaders);
    }

    /// <summary>Its calls are checked and then forgotten, so that memory does not grow with the run.</summary>
    private async Task RunStretchAsync(int number, RecoveryCheck recovery, TimeSpan end, CancellationToken stopping)
    {
        using var calling = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        using var watching = new CancellationTokenSource();
        ChaosOptions seeded = options with { Seed = options.Seed + (options.Clients * number) };
        var objects = new ObjectWorkload(seeded, testbed.Masters, clock, stretch: number);
        (Task calls, Task watches) = await objects.StartAsync(calling.Token, watching.Token);
        do
        {
            await RecordFailureAsync(() => RunRoundAsync(recovery, end, stopping));
        }
        while (GoesOn(end, stopping) && _unsettled.Count == 0 && objects.CallCount < options.CallsPerStretch);

        await calling.CancelAsync();
        await calls;
        if (_unsettled.Count == 0)
        {
            await RecordFailureAsync(() => objects.WaitForFinalWriteAsync(CancellationToken.None));
        }

        await watching.CancelAsync();
        await watches;
        clock.Log($"checking {objects.CallCount:N0} calls");
        _totals.Add(objects.Check(), ListFaults());
    }

    private bool GoesOn(TimeSpan end, CancellationToken stopping) =>
        clock.Now < end && !stopping.IsCancellationRequested;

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

    private async Task RunRoundAsync(RecoveryCheck recovery, TimeSpan end, CancellationToken stopping)
    {
        var length = TimeSpan.FromTicks(Math.Clamp((end - clock.Now).Ticks, 0, FaultsPerRound.Ticks));
        ChaosOptions next = options with { Seed = options.Seed + (2 * _rounds++), Duration = length };
        await WhileWorkloadsChangeAsync(RunFaultsAsync(next, stopping));
        await recovery.RunAsync();
        foreach (FaultKind kind in _outages.Choose(options.Faults).TakeWhile(_ => GoesOn(end, stopping)))
        {
            await WhileWorkloadsChangeAsync(_outages.RunAsync(kind));
            await recovery.RunAsync();
        }
    }

    private Task RunFaultsAsync(ChaosOptions round, CancellationToken stopping)
    {
        (IReadOnlyList<Fault> ofMasters, IReadOnlyList<Fault> ofNodes) =
            Plan(round, testbed.Machines.Count - Testbed.MasterCount);
        return Task.WhenAll(
            _masterFaults.RunAsync(ofMasters, stopping),
            _nodeFaults.RunAsync(ofNodes, stopping),
            _outages.KeepForgettingAsync(round, stopping),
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
        ContainerSpan[]? running = _runtimes.Running
            ?.Where(static span => !span.Pod.StartsWith(ProbePods.NamePrefix, StringComparison.Ordinal)).ToArray();
        return [.. (state with { Running = running }).FindUnsettled()];
    }
}
