using System.Runtime.CompilerServices;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Local.Life;
using Keelson.Tools.Settings;

namespace Keelson.Tools.Units;

/// <summary>A service for systemd that runs one command of this program.</summary>
/// <param name="Flags">The flags of the command; their paths are absolute.</param>
internal sealed record UnitPlan(string Role, FlagSet Flags)
{
    /// <summary>The words that start the program.</summary>
    public IReadOnlyList<string> Program { get; init; } = Path.GetFileName(Environment.ProcessPath) == "dotnet"
        ? [Environment.ProcessPath!, Environment.GetCommandLineArgs()[0]]
        : [Environment.ProcessPath!];

    /// <summary>As NAME=VALUE. The launcher of <c>dotnet tool install</c> needs DOTNET_ROOT to find .NET.</summary>
    public IReadOnlyList<string> Variables { get; init; } =
        RuntimeFeature.IsDynamicCodeSupported && Environment.GetEnvironmentVariable("DOTNET_ROOT") is [_, ..] dotnet
            ? [$"DOTNET_ROOT={dotnet}"]
            : [];

    /// <summary>Null unless the role is "up" or "join".</summary>
    public MachineSettings? Machine { get; init; }

    /// <summary>Whether the user has named a master or a token, which a machine that has joined takes over.</summary>
    public bool RenewsJoin { get; init; }

    /// <summary>Describes a path that does not now lead to what its flag needs; null if there is none.</summary>
    public Func<string?> FindUnusablePath { get; init; } = static () => null;

    /// <summary>Where the service keeps its data; null if it has none.</summary>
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
        "join" => Path.Combine(Directory!, RecordFile.Name),
        _ => null,
    };

    /// <summary>Whether the service ends with success when it is taken out of its cluster.</summary>
    public bool CanLeave => Role is "up" or "join" or "store" or "node";

    /// <summary>A machine has one data directory, so <c>up</c> and <c>join</c> share a name.</summary>
    public static string NameOf(string role) => role is "up" or "join" ? "keelson" : $"keelson-{role}";

    public static FormatException RefuseOneTime(string flag) =>
        new($"{flag} is for one start: run that by hand, and install the line without it");
}
