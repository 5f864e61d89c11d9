using Keelson.Simulation.Model;

namespace Keelson.Simulation.Checking;

/// <summary>A client's call with its times and its result.</summary>
internal sealed record Call(long Number, int Client, Operation Request, long Invoked)
{
    /// <summary>The call has not returned.</summary>
    public const long Never = long.MaxValue;

    /// <summary>When the call returned, on the scale of <see cref="Invoked"/>; all these values are distinct.</summary>
    public long Returned { get; set; } = Never;

    /// <summary>Virtual time of the invocation, in microseconds; only for leases.</summary>
    public long BeganAt { get; init; }

    public long EndedAt { get; set; } = Never;

    /// <summary>The real server that was called. The call's times are then ticks since the start of the run.</summary>
    public string? Server { get; init; }

    /// <summary>Why that server gave no result.</summary>
    public string Error { get; set; } = "";

    public CallOutcome Outcome { get; set; }

    /// <summary>Set if the call was answered.</summary>
    public OperationResult? Result { get; set; }

    /// <summary>
    /// For a call without a response: the revision that it created according to the log. 0 if it created none, or is
    /// not in the log.
    /// </summary>
    public long PlacedRevision { get; set; }

    /// <summary>Answered without an error.</summary>
    public bool Succeeded => Outcome == CallOutcome.Answered && Result!.Error == EtcdError.None;

    /// <summary>The revision at which the call took effect; 0 if unknown.</summary>
    public long Revision => Succeeded ? Result!.Revision : Outcome == CallOutcome.Unknown ? PlacedRevision : 0;

    public override string ToString()
    {
        string end = Returned == Never ? "…" : $"{Returned}";
        object? result = Outcome == CallOutcome.Answered ? Result : Outcome;
        string head = Server is null
            ? $"#{Number} client {Client} [{Invoked}, {end}]"
            : $"{Invoked / 1e7:0.000} to {(Returned == Never ? end : $"{Returned / 1e7:0.000}")} s at {Server}:";
        return $"{head} {Request} -> {result}"
            + (PlacedRevision == 0 ? "" : $" placed @{PlacedRevision}");
    }
}
