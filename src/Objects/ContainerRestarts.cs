using Keelson.Objects.CoreV1;

namespace Keelson.Objects;

/// <summary>
/// What follows when a container exits, for nodes and for the validation of their reports (kubernetes,
/// pkg/api/v1/pod/util.go: ContainerShouldRestart).
/// </summary>
internal static class ContainerRestarts
{
    /// <summary>The action of a rule that starts the pod anew in its sandbox, from the first init container.</summary>
    public const string RestartAll = "RestartAllContainers";

    /// <summary>What nodes declare that know <see cref="RestartAll"/>.</summary>
    public const string RestartAllFeature = "RestartAllContainersOnContainerExits";

    public static string PolicyOf(PodSpec spec, Container container) => container.RestartPolicy ?? spec.RestartPolicy;

    /// <summary>The action of the first rule for this exit code; null if there is none.</summary>
    public static string? ActionAfter(Container container, int exitCode) => container.RestartPolicyRules?.Find(rule =>
        rule.ExitCodes is { } codes && (codes.Values?.Contains(exitCode) == true) == (codes.Operator == "In"))?.Action;

    public static bool RestartsAfter(PodSpec spec, Container container, int exitCode) =>
        ActionAfter(container, exitCode) is not null || PolicyOf(spec, container) switch
        {
            "Always" => true,
            "Never" => false,
            _ => exitCode != 0,
        };

    /// <summary>Whether there is any exit code after which it is started again.</summary>
    public static bool MayRestart(PodSpec spec, Container container) =>
        PolicyOf(spec, container) != "Never" || container.RestartPolicyRules is { Count: > 0 };

    public static bool MayRestartAll(PodSpec spec) =>
        spec.Containers?.Exists(MayRestartAll) == true || spec.InitContainers?.Exists(MayRestartAll) == true;

    private static bool MayRestartAll(Container container) =>
        container.RestartPolicyRules?.Exists(static rule => rule.Action == RestartAll) == true;
}
