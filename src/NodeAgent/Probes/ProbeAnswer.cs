namespace Keelson.NodeAgent.Probes;

/// <summary>What a probe found once.</summary>
/// <param name="IsSuccess">The container answered as it should.</param>
/// <param name="Output">For the event about a failure; with a success, a warning if it is not empty.</param>
public readonly record struct ProbeAnswer(bool IsSuccess, string Output = "")
{
    /// <summary>There was a response, even if it was a failure.</summary>
    public bool WasReached { get; init; }

    /// <summary>The probe could not be tried, so it counts neither for the container nor against it.</summary>
    public bool IsUnknown { get; init; }

    /// <summary>The probe used TLS, and the response did not.</summary>
    internal bool LacksTls { get; init; }
}
