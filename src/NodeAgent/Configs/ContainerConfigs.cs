using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Situation;
using Keelson.NodeAgent.Values;

namespace Keelson.NodeAgent.Configs;

/// <summary>
/// Builds a container's configuration for the runtime (kubernetes, pkg/kubelet/kuberuntime/kuberuntime_container.go:
/// generateContainerConfig).
/// </summary>
internal static class ContainerConfigs
{
    /// <param name="container">One of the pod's containers.</param>
    /// <param name="attempt">How often it was started before.</param>
    /// <param name="image">Its image on the node.</param>
    /// <param name="inputs">What the spec refers to.</param>
    /// <exception cref="ConfigException">Something that the spec refers to is missing.</exception>
    public static ContainerConfig Of(Pod pod, Container container, int attempt, RuntimeImage image, PodInputs inputs)
    {
        if (SecuritySettings.RootErrorOf(pod.Spec, container.SecurityContext, image) is { } error)
        {
            throw new ConfigException($"{error} (pod: \"{PodIdentity.Of(pod)}\", container: {container.Name})");
        }

        IReadOnlyList<KeyValuePair<string, string>> environment = ContainerEnvironment.Of(pod, container, inputs);
        var values =
            environment.ToDictionary(static pair => pair.Key, static pair => pair.Value, StringComparer.Ordinal);
        List<string> Expand(List<string>? words) =>
            words?.ConvertAll(word => VariableExpansion.Expand(word, values.GetValueOrDefault)) ?? [];
        return new ContainerConfig
        {
            Name = container.Name,
            Attempt = attempt,
            Image = image.Id,
            Command = Expand(container.Command),
            Args = Expand(container.Args),
            WorkingDirectory = container.WorkingDir,
            Environment = environment,
            LogPath = LogPathOf(container.Name, attempt),
            HasStdin = container.Stdin,
            ClosesStdin = container.StdinOnce,
            HasTerminal = container.Tty,
            Resources = ResourceLimits.Of(pod, container, inputs.Allocatable, inputs.Machine),
            Security = SecuritySettings.Of(pod, container, image, inputs),
            Labels = LabelsOf(pod, container),
        };
    }

    /// <summary>Below the pod's folder for logs.</summary>
    public static string LogPathOf(string container, int attempt) =>
        string.Create(CultureInfo.InvariantCulture, $"{PathSegment.Of(container)}/{attempt}.log");

    /// <summary>A container of any sort.</summary>
    public static Container Find(PodSpec spec, string name) =>
        spec.Containers?.Find(container => container.Name == name)
        ?? spec.InitContainers?.Find(container => container.Name == name)
        ?? Of((spec.EphemeralContainers ?? []).First(container => container.Name == name));

    private static Dictionary<string, string> LabelsOf(Pod pod, Container container) => new()
    {
        [ContainerLabels.Type] = TypeOf(pod, container),
        [ContainerLabels.Image] = container.Image,
        [ContainerLabels.ContainerName] = container.Name,
        [ContainerLabels.MessagePath] = container.TerminationMessagePath,
        [ContainerLabels.MessagePolicy] = container.TerminationMessagePolicy,
        [ContainerLabels.PodName] = pod.Metadata.Name,
        [ContainerLabels.PodNamespace] = pod.Metadata.Namespace,
        [ContainerLabels.PodUid] = pod.Metadata.Uid,
    };

    private static string TypeOf(Pod pod, Container container) =>
        pod.Spec.InitContainers?.Contains(container) == true
            ? (ContainerRules.IsSidecar(container) ? "sidecar" : ContainerLabels.Init)
        : pod.Spec.Containers?.Contains(container) == true && IsOfJob(pod) ? ContainerLabels.Task
        : "main";

    private static bool IsOfJob(Pod pod) =>
        pod.Metadata.OwnerReferences?.Exists(static reference => reference is { Kind: "Job", Controller: true })
        == true;

    public static Container Of(EphemeralContainer one) => new()
    {
        Name = one.Name,
        Image = one.Image,
        Command = one.Command,
        Args = one.Args,
        WorkingDir = one.WorkingDir,
        Env = one.Env,
        EnvFrom = one.EnvFrom,
        VolumeMounts = one.VolumeMounts,
        ImagePullPolicy = one.ImagePullPolicy,
        SecurityContext = one.SecurityContext,
        TerminationMessagePath = one.TerminationMessagePath,
        TerminationMessagePolicy = one.TerminationMessagePolicy,
        Stdin = one.Stdin,
        StdinOnce = one.StdinOnce,
        Tty = one.Tty,
    };
}
