using Keelson.Objects.FlowcontrolV1;

namespace Keelson.ApiServer.FlowControl;

/// <summary>A priority level's configuration in seats (apiserver, pkg/util/flowcontrol/apf_controller.go).</summary>
/// <param name="Nominal">The seats that the level can always have.</param>
/// <param name="Lendable">How many nominal seats other levels may use while this level does not.</param>
/// <param name="BorrowedMax">How many seats the level may have beyond its own.</param>
internal sealed record LevelLimits(int Nominal, int Lendable, int BorrowedMax)
{
    public bool IsExempt { get; init; }

    /// <summary>How many requests may wait; 0 if they are refused instead.</summary>
    public long WaitingMax { get; init; }

    /// <summary>How many of the waiting requests may be of one flow.</summary>
    public long WaitingPerFlowMax { get; init; }

    /// <summary>All requests wait in the order of their arrival.</summary>
    public bool IsOneQueue { get; init; }

    /// <param name="spec">A valid spec.</param>
    /// <param name="shares">The shares of all levels together.</param>
    public static LevelLimits Of(PriorityLevelConfigurationSpec spec, long seats, long shares)
    {
        int nominal = int.CreateSaturating(Math.Ceiling((double)seats * SharesOf(spec) / Math.Max(1, shares)));
        int PercentOf(int percent) =>
            int.CreateSaturating(Math.Round(nominal * (double)percent / 100, MidpointRounding.AwayFromZero));
        QueuingConfiguration? queuing = spec.Limited?.LimitResponse.Queuing;
        return new LevelLimits(
            nominal,
            PercentOf(spec.Limited?.LendablePercent ?? spec.Exempt?.LendablePercent ?? 0),
            spec.Limited?.BorrowingLimitPercent is { } limit ? PercentOf(limit) : int.MaxValue)
        {
            IsExempt = spec.Limited is null,
            WaitingMax = queuing is null ? 0 : (long)queuing.Queues * queuing.QueueLengthLimit,
            WaitingPerFlowMax = queuing is null ? 0 : (long)queuing.HandSize * queuing.QueueLengthLimit,
            IsOneQueue = queuing?.Queues == 1,
        };
    }

    public static long SharesOf(PriorityLevelConfigurationSpec spec) =>
        Math.Max(0, spec.Limited?.NominalConcurrencyShares ?? spec.Exempt?.NominalConcurrencyShares ?? 0);
}
