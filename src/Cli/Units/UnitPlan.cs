using Keelson.Hosting.Machines;

namespace Keelson.Cli.Units;

/// <summary>A service for systemd that runs one command of this program.</summary>
/// <param name="Flags">The flags after it; their paths are absolute.</param>
internal sealed record UnitPlan(string Role, IReadOnlyList<string> Flags)
{
    /// <summary>The words that start the program.</summary>
    public IReadOnlyList<string> Program { get; init; } = [];

    /// <summary>As NAME=VALUE.</summary>
    public IReadOnlyList<string> Variables { get; init; } = [];

    /// <summary>Where it keeps its data; null if it has none.</summary>
    public string? Directory { get; init; }

    /// <summary>Where relative paths in other files begin; null if there can be none.</summary>
    public string? WorkingDirectory { get; init; }

    /// <summary>The socket of the container runtime; null if it runs no pods.</summary>
    public string? Runtime { get; init; }

    /// <summary>
    /// What <c>keelson leave</c> deletes. Without this condition, the next boot of a first master that has left would
    /// begin an empty cluster.
    /// </summary>
    public string? Condition => Role switch
    {
        "up" => Path.Combine(Directory!, "pki"),
        "join" => MachineFile.PathIn(Directory!),
        _ => null,
    };

    /// <summary>It ends with success when it is taken out of its cluster.</summary>
    public bool CanLeave => Role is "up" or "join" or "store" or "node";

    /// <summary>A machine has one data directory, so <c>up</c> and <c>join</c> share a name.</summary>
    public static string NameOf(string role) => role is "up" or "join" ? "keelson" : $"keelson-{role}";
}
