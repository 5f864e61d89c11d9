using Keelson.Controllers.Plans;

namespace Keelson.Controllers.Autoscalers;

/// <summary>
/// What an autoscaler remembers; times are <see cref="Moment.Elapsed"/>. A controller that starts knows only the
/// present number of pods, so it waits a whole window before it scales down.
/// </summary>
internal sealed record ScaleHistory
{
    /// <summary>The longest window and the longest period that the API allows.</summary>
    private static readonly TimeSpan AgeMax = TimeSpan.FromHours(1);

    public static ScaleHistory Empty { get; } = new();

    /// <summary>Proposed replica counts, oldest first.</summary>
    public IReadOnlyList<(TimeSpan At, int Replicas)> Proposals { get; private init; } = [];

    /// <summary>By how many pods the target was scaled; negative for down.</summary>
    public IReadOnlyList<(TimeSpan At, int Replicas)> Changes { get; private init; } = [];

    /// <summary>A planned change. Only the next read of the target shows whether it was applied.</summary>
    private (TimeSpan At, int From, int To)? Planned { get; init; }

    /// <summary>The history after reading the target's replica count.</summary>
    public ScaleHistory WithObserved(int replicas, TimeSpan now) => this with
    {
        Proposals = Proposals.Count == 0 ? [(now, replicas)] : Proposals,
        Changes = Planned is var (at, from, to) && replicas != from
            ? [.. Changes.Where(change => now - change.At < AgeMax), (at, to - from)]
            : Changes,
        Planned = null,
    };

    /// <param name="replicas">The count that the metrics propose.</param>
    /// <param name="window">Older proposals are dropped.</param>
    public ScaleHistory WithProposal(int replicas, TimeSpan now, TimeSpan window) =>
        this with { Proposals = [.. Proposals.Where(proposal => now - proposal.At < window), (now, replicas)] };

    public ScaleHistory WithPlanned(int from, int to, TimeSpan now) => this with { Planned = (now, from, to) };

    /// <summary>The number of pods at the beginning of the last period.</summary>
    public long ReplicasBefore(TimeSpan period, TimeSpan now, int present) =>
        present - Changes.Where(change => now - change.At < period).Sum(static entry => (long)entry.Replicas);

    /// <summary>The proposals within the window, including the current one.</summary>
    public IEnumerable<int> ProposalsWithin(TimeSpan window, TimeSpan now, int present) =>
        Proposals.Where(proposal => now - proposal.At < window).Select(static entry => entry.Replicas).Append(present);
}
