using Keelson.Hosting.ControlPlane;

namespace Keelson.Cli.Flags;

/// <summary>What runs in the process of an API server for tests.</summary>
internal static class ComponentFlags
{
    public const int SimulatedNodesMax = 5000;

    /// <summary>Admission gives claims and volumes finalizers, which would keep them and their namespaces.</summary>
    private static readonly string[] Collectors =
    [
        "garbage-collector-controller", "namespace-controller", "persistentvolumeclaim-protection-controller",
        "persistentvolume-protection-controller", "volumeattributesclass-protection-controller",
    ];

    private static readonly Option<bool> CollectsGarbage = Define.Flag<bool>(
        "--garbage-collection", "For tests: delete objects whose owners are gone, and finish deleting namespaces.");

    private static readonly Option<int?> Nodes = Define.Flag<int?>(
        FlagNames.SimulatedNodes, "For tests: run all controllers, the scheduler and this many simulated nodes.")
        .Between(0, SimulatedNodesMax, $"0 to {SimulatedNodesMax}");

    public static void AddTo(Command command, HelpGroup group) => command.AddFlags(group, CollectsGarbage, Nodes);

    /// <summary>The flag that asks another process for the same; null for none.</summary>
    public static string? Format(ParseResult flags) => flags.GetValue(Nodes) is { } count ? $"{Nodes.Name}={count}"
        : flags.GetValue(CollectsGarbage) ? CollectsGarbage.Name
        : null;

    /// <summary>Null if nothing else runs.</summary>
    public static ControlPlaneOptions? Read(ParseResult flags, string directory) =>
        flags.GetValue(Nodes) is { } count ? new() { DataDirectory = directory, SimulatedNodes = count }
        : flags.GetValue(CollectsGarbage)
            ? new() { DataDirectory = directory, ControllerNames = Collectors, HasScheduler = false }
        : null;
}
