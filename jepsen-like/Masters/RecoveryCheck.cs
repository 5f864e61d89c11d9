using Keelson.Chaos.Faults;
using Keelson.Chaos.Masters.Clients;
using Keelson.Chaos.Masters.Machines;
using Keelson.Objects.CoreV1;

namespace Keelson.Chaos.Masters;

/// <summary>A minute after a fault's cause is gone, the cluster has to be healthy with no command typed.</summary>
/// <param name="clock">Logs how long each recovery took.</param>
/// <param name="findUnsettled">Lists where the workloads differ from what was asked for.</param>
/// <param name="probes">Null if the run has none.</param>
internal sealed class RecoveryCheck(
    Testbed testbed, RunClock clock, Func<CancellationToken, Task<string[]>> findUnsettled, ProbePods? probes = null)
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan LogInterval = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    private readonly List<TimeSpan> _times = [];

    /// <summary>How long each recovery took.</summary>
    public IReadOnlyList<TimeSpan> Times => _times;

    /// <exception cref="TimeoutException">It is not healthy in time; the message says how.</exception>
    public async Task RunAsync()
    {
        TimeSpan began = clock.Now;
        (TimeSpan looked, TimeSpan logged) = (began, began);
        while (await FindProblemAsync() is { } problem)
        {
            // On a busy machine a look takes seconds, and what it found may be from its beginning.
            if (looked - began > Limit)
            {
                throw new TimeoutException($"{Limit.TotalSeconds} s after the fault: {problem}");
            }

            if (clock.Now - logged > LogInterval)
            {
                logged = clock.Now;
                clock.Log($"not healthy yet: {problem}");
            }

            await Task.Delay(PollInterval);
            looked = clock.Now;
        }

        _times.Add(clock.Now - began);
        clock.Log($"healthy after {_times[^1].TotalSeconds:0} s");
    }

    private static async Task<bool> TakesWritesAsync(MasterMachine master, CancellationToken cancellation)
    {
        var probe = new ConfigMap { Metadata = { Namespace = "kube-system", GenerateName = "probe-" } };
        await master.Api.DeleteAsync(await master.Api.CreateAsync(probe, cancellation), null, cancellation);
        return await master.ServesAsync(cancellation);
    }

    /// <summary>What <c>keelson status</c> prints; null if it exits with 0.</summary>
    public static async Task<string?> ReadStatusAsync(TestMachine machine)
    {
        try
        {
            await Task.Factory.StartNew(
                () => machine.Run("status"), default, TaskCreationOptions.LongRunning, TaskScheduler.Default);
            return null;
        }
        catch (InvalidOperationException exception)
        {
            return exception.Message;
        }
    }

    /// <summary>Null if <c>keelson status</c> has no present problem.</summary>
    public static async Task<string?> FindInStatusAsync(TestMachine machine)
    {
        string? status = await ReadStatusAsync(machine);
        // After a full store or disk, the status rightly says for an hour that the history has a gap.
        string[] problems =
            [.. status?.Split('\n').Where(static line => line.Split(' ')[0] is "WARN" or "FAULT") ?? []];
        bool arePast = problems.Length > 0 && Array.TrueForAll(
            problems, static line => line.Contains("history lacked room within", StringComparison.Ordinal));
        return arePast ? null : status;
    }

    private async Task<string?> FindProblemAsync()
    {
        testbed.Servers.ToList().ForEach(static server => server.RequireRunning());
        foreach (MasterMachine master in testbed.Masters)
        {
            if (!await Polling.TryAsync(cancellation => TakesWritesAsync(master, cancellation)))
            {
                return $"{master.Name} takes no new object";
            }
        }

        string[] problems =
        [
            .. await Polling.TryAsync(FindOldAddressesAsync) ?? ["the nodes cannot be read"],
            .. await Polling.TryAsync(findUnsettled) ?? ["the workloads cannot be read"],
        ];
        if (problems.Length > 0)
        {
            return string.Join("; ", problems);
        }

        return (probes is null ? null : await probes.FindProblemAsync())
            ?? (await Task.WhenAll(testbed.Machines.Select(FindInStatusAsync))).OfType<string>().FirstOrDefault();
    }

    private async Task<string[]> FindOldAddressesAsync(CancellationToken cancellation) =>
    [
        .. from node in (await testbed.Masters[0].Api.ListAsync<Node>("", null, cancellation)).Items
           join machine in testbed.Machines on node.Metadata.Name equals machine.Name
           where node.Status.Addresses?.Exists(address => address.Address == $"{machine.Address}") != true
           select $"node {machine.Name} does not report its address {machine.Address}",
    ];
}
