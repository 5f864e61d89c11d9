namespace Keelson.Scheduler.Devices;

/// <summary>A device that would do for a request.</summary>
/// <param name="Shares">What the request would consume, by capacity; null if it takes the whole device.</param>
internal sealed record DeviceChoice(RequestAlternative Ask, OfferedDevice Device, Dictionary<string, Quantity>? Shares)
{
    /// <summary>A selector has failed for it, which ends the attempt if the search gets that far.</summary>
    public string? Error { get; init; }
}
