using Keelson.Chaos.Faults;
using Keelson.Chaos.Masters.Clients;
using Keelson.Chaos.Masters.History;
using Keelson.Chaos.Masters.Judging;
using Keelson.Chaos.Masters.Machines;
using Keelson.Chaos.Masters.Reporting;
using Keelson.Chaos.Servers;

namespace Keelson.Chaos.Masters;

/// <summary>Clients, workloads and faults against a control plane, and then the verdict and the report.</summary>
internal sealed class MastersRun(ChaosOptions options, MachinePark park, RunClock clock)
{
    private readonly ObjectCrowd _crowd = new(options, park.Masters, clock);
    private readonly WorkloadUser _workloads = new(park.Masters, options);
    private readonly RuntimeObserver _runtimes = new(park.Runtimes, clock);
    private readonly FaultRunner _ofMasters = new(park.Servers, park.Network, clock);
    private readonly FaultRunner _ofNodes = new(park.Servers, park.Network, clock) { Power = park };
    private readonly List<string> _unsettled = [];

    /// <summary>
    /// Faults of masters last up to ten seconds, so that some outlast the leases. Beside them run those of nodes, of
    /// which one in five lasts up to 100 seconds: after 50 a node counts as lost.
    /// </summary>
    public static (IReadOnlyList<Fault> OfMasters, IReadOnlyList<Fault> OfNodes) Plan(ChaosOptions options, int nodes)
    {
        IEnumerable<Fault> ofMasters = FaultPlan.Make(
            options with { Members = MachinePark.MasterCount }, canCut: true, static _ => (Wait: 3, Length: 2));
        IEnumerable<Fault> ofNodes = nodes == 0 ? [] : FaultPlan.Make(
            options with { Members = nodes, Seed = options.Seed + 1 },
            canCut: true,
            static random => (Wait: 4, Length: random.Next(5) == 0 ? 20 : 2),
            areNodes: true);
        return (
            [.. ofMasters],
            [
                .. ofNodes.Select(static fault =>
                    fault with { Members = [.. fault.Members.Select(static node => MachinePark.MasterCount + node)] }),
            ]);
    }

    /// <summary>Whether all promises were kept.</summary>
    public async Task<bool> RunAsync(CancellationToken stopping)
    {
        RunHistory history = await RecordAsync(stopping);
        int unknown = history.Calls.Count(static one => one.Outcome == ObjectOutcome.Unknown);
        clock.Say($"{history.Calls.Count} calls, {unknown} of them without an answer, "
            + $"{history.Watches.Sum(static one => one.Events.Count)} events, "
            + $"{history.Containers.Count} containers of the StatefulSet: judging");
        IReadOnlyList<BrokenPromise> broken = PlaneJudge.Decide(history);
        await File.WriteAllTextAsync(
            Path.Combine(Enclosure.Folder, ReportPage.FileName),
            new ReportPage(history, broken, [.. park.Servers.Select(static one => one.Name)], options.Seed).Render(),
            CancellationToken.None);
        foreach (BrokenPromise first in broken.DistinctBy(static one => one.Promise))
        {
            clock.Say($"BROKEN PROMISE {first}");
        }

        if (park.Runtimes.Count > 0 && _unsettled.Count == 0)
        {
            await WorkloadUser.RemoveAllAsync(park.Masters[0].Api);
        }

        return broken.Count == 0;
    }

    private async Task<RunHistory> RecordAsync(CancellationToken stopping)
    {
        using var calling = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        using var watching = new CancellationTokenSource();
        await _workloads.CreateAsync();
        Task<List<LeaderSample>> leaders = new Leadership(park.Masters).FollowAsync(clock, watching.Token);
        Task looks = _runtimes.RunAsync(watching.Token);
        (Task calls, Task watches) = await _crowd.StartAsync(calling.Token, watching.Token);
        Task changes = _workloads.RunAsync(calling.Token);
        (IReadOnlyList<Fault> ofMasters, IReadOnlyList<Fault> ofNodes) = Plan(options, park.Runtimes.Count);
        await Task.WhenAll(
            NoteAsync(() => _ofMasters.RunAsync(ofMasters, stopping)),
            NoteAsync(() => _ofNodes.RunAsync(ofNodes, stopping)),
            Patience.RestAsync(options.Duration, stopping));
        TimeSpan healed = clock.Now;
        await calling.CancelAsync();
        await Task.WhenAll(calls, changes);
        clock.Say("no more faults: everything has to recover");
        await (_unsettled.Count == 0 ? NoteAsync(RecoverAsync) : Task.CompletedTask);
        await watching.CancelAsync();
        await Task.WhenAll(leaders, looks, watches);
        return _crowd.Record() with
        {
            Containers = [.. _runtimes.Spans.Where(static one => one.Pod.Split('-')[0] == WorkloadUser.SetName)],
            Faults = [.. _ofMasters.Spans, .. _ofNodes.Spans],
            Leaders = await leaders,
            Unsettled = _unsettled,
            Healed = healed,
            Ended = clock.Now,
        };
    }

    /// <summary>A server that ends or never comes back is a finding. The rest is still judged.</summary>
    private async Task NoteAsync(Func<Task> step)
    {
        try
        {
            await step();
        }
        catch (Exception exception) when (exception is MemberEndedException or TimeoutException)
        {
            lock (_unsettled)
            {
                _unsettled.Insert(0, exception.Message);
            }
        }
    }

    private async Task RecoverAsync()
    {
        await park.WaitForMastersAsync();
        await _crowd.SeeTheEndAsync();
        await Patience.UntilAsync("the workloads run as they were asked for", async late =>
        {
            foreach (ServerProcess server in park.Servers)
            {
                server.RequireRunning();
            }

            PlaneState state = await WorkloadUser.ReadAsync(park.Masters[0].Api, late);
            _unsettled.Clear();
            _unsettled.AddRange((state with { Running = _runtimes.Running }).FindUnsettled());
            return _unsettled.Count == 0;
        });
    }
}
