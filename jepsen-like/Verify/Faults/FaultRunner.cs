using Keelson.Chaos.Servers;

namespace Keelson.Chaos.Faults;

/// <summary>Injects faults one at a time, and heals each.</summary>
/// <param name="servers">In the order of the network's members.</param>
/// <param name="network">The network between them.</param>
internal sealed class FaultRunner(IReadOnlyList<SupervisedProcess> servers, MemberNetwork network, RunClock clock)
{
    private readonly List<FaultSpan> _spans = [];

    /// <summary>Needed for <see cref="FaultKind.PowerLoss"/>.</summary>
    public IPowerSwitch? Power { get; init; }

    /// <summary>Read it only after the last fault has ended.</summary>
    public IReadOnlyList<FaultSpan> Spans => _spans;

    public async Task RunAsync(IReadOnlyList<Fault> faults, CancellationToken stopping)
    {
        foreach (Fault fault in faults)
        {
            await Task.Delay(fault.Wait, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (stopping.IsCancellationRequested)
            {
                return;
            }

            clock.Log(fault.Describe(member => servers[member].Name));
            TimeSpan began = clock.Now;
            Begin(fault);
            // Heal the fault even if the run is stopped.
            await Task.Delay(fault.Length, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await EndAsync(fault);
            _spans.AddRange(
                fault.Members.Select(member => new FaultSpan(fault.Kind, servers[member].Name, began, clock.Now)));
        }
    }

    public void Begin(Fault fault)
    {
        foreach (int member in fault.Members)
        {
            switch (fault.Kind)
            {
                case FaultKind.Kill:
                    servers[member].Kill();
                    break;
                case FaultKind.Pause:
                    servers[member].Pause();
                    break;
                case FaultKind.PowerLoss:
                    Power!.TurnOff(member);
                    break;
            }
        }

        Links(fault).ForEach(link => network.Cut(link.From, link.To));
    }

    public async Task EndAsync(Fault fault)
    {
        Links(fault).ForEach(link => network.Heal(link.From, link.To));
        foreach (int member in fault.Members)
        {
            switch (fault.Kind)
            {
                case FaultKind.Kill:
                    servers[member].Start();
                    break;
                case FaultKind.Pause:
                    servers[member].Resume();
                    break;
                case FaultKind.PowerLoss:
                    await Power!.TurnOnAsync(member);
                    break;
            }
        }
    }

    /// <summary>Directions that are cut.</summary>
    private List<(int From, int To)> Links(Fault fault)
    {
        if (fault.Kind is not (FaultKind.Isolate or FaultKind.Mute))
        {
            return [];
        }

        IEnumerable<(int From, int To)> sent = fault.Members.SelectMany(member => Enumerable
            .Range(0, servers.Count).Where(other => other != member).Select(other => (member, other)));
        return fault.Kind == FaultKind.Mute
            ? [.. sent]
            : [.. sent.Concat(sent.Select(static link => (link.To, link.From))).Distinct()];
    }
}
