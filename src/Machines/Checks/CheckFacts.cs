using Keelson.Client;
using Keelson.Hosting.Local;
using Keelson.NodeAgent.Checks;

namespace Keelson.Machines.Checks;

/// <summary>What came of trying a cluster's functions, before it is diagnosed.</summary>
internal sealed record CheckFacts(IReadOnlyList<CheckedMachine> Masters, IReadOnlyList<CheckedMachine> Nodes)
{
    /// <summary>Whether the masters' settings ask for an Ingress controller.</summary>
    public bool WantsIngress { get; init; }

    /// <summary>Some of the machines that gave no report.</summary>
    public IReadOnlyList<SilentMachine> Silent { get; init; } = [];

    /// <summary>Only machines that gave no report are examined for this.</summary>
    public IReadOnlyList<SharedAddress> SharedAddresses { get; init; } = [];

    public WaitingWork Waiting { get; init; } = WaitingWork.None;

    /// <summary>Why the waiting work or the empty Services could not be read; null if both were.</summary>
    public QueryFailure? ApplicationsError { get; init; }

    public IReadOnlyList<EmptyService> EmptyServices { get; init; } = [];

    /// <summary>Those that have lasted.</summary>
    public IReadOnlyList<ReadyEndpoint> WrongEndpoints { get; init; } = [];
}

internal sealed record CheckedMachine(string Name)
{
    public IReadOnlyList<CheckResult> Results { get; init; } = [];

    /// <summary>Why results are missing; null if none are.</summary>
    public QueryFailure? Error { get; init; }

    /// <inheritdoc cref="CheckPage.Echoes"/>
    public IReadOnlyList<string> Echoes { get; init; } = [];

    /// <summary>Null unless they were compared with the API's.</summary>
    public IReadOnlyList<RunningPod>? Pods { get; init; }

    /// <summary>The IDs of the keys whose tokens a master accepts; null if they are not known.</summary>
    public IReadOnlyList<string>? TokenKeys { get; init; }

    /// <summary>Those that have lasted.</summary>
    public IReadOnlyList<PodDifference> Differences { get; init; } = [];

    /// <inheritdoc cref="PodTruth.KeepsCrashing"/>
    public IReadOnlyList<ObjectKey> Crashing { get; init; } = [];

    public CheckedMachine With(CheckPage? page, QueryFailure? error) => this with
    {
        Results = [.. Results, .. page?.Results ?? []],
        Echoes = [.. Echoes, .. page?.Echoes ?? []],
        Error = Error ?? error,
    };
}
