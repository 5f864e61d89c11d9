using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Cloud;

/// <summary>What a cloud knows of a machine. What it does not know is empty.</summary>
/// <param name="Id">For the node's providerID: "local://pier", for example.</param>
public sealed record CloudMachine(string Id)
{
    public string Region { get; init; } = "";

    public string Zone { get; init; } = "";

    /// <summary>The machine's model or size.</summary>
    public string Type { get; init; } = "";

    public IReadOnlyList<NodeAddress> Addresses { get; init; } = [];

    /// <summary>The machine exists, and is shut down.</summary>
    public bool IsOff { get; init; }
}
