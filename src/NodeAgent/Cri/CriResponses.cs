using System.Text.Json;
using System.Text.Json.Nodes;
using Keelson.NodeAgent.Cri.Messages;
using Keelson.NodeAgent.Network.Cni;
using Keelson.NodeAgent.Runtime;
using Container = Keelson.NodeAgent.Cri.Messages.Container;
using ContainerState = Keelson.NodeAgent.Cri.Messages.ContainerState;
using ContainerStatus = Keelson.NodeAgent.Cri.Messages.ContainerStatus;

namespace Keelson.NodeAgent.Cri;

/// <summary>What CRI's messages say of sandboxes and containers.</summary>
internal static class CriResponses
{
    private const string OutOfMemory = "OOMKilled";
    private const int KilledExitCode = 137;

    /// <summary>
    /// Why the runtime is not ready; empty if it is. Only two conditions decide that. Others are information, such as
    /// containerd's about deprecations (cri-api, api.proto: RuntimeCondition).
    /// </summary>
    public static string ErrorOf(StatusResponse response) => string.Join(
        ", ",
        from condition in response.Status.Conditions
        where condition is { Status: false, Type: "RuntimeReady" or "NetworkReady" }
        let subject = condition.Type == "NetworkReady" ? "container runtime network" : "container runtime"
        select $"{subject} not ready: {condition.Type}=false reason:{condition.Reason} message:{condition.Message}");

    /// <summary>Whether a result of <see cref="ErrorOf"/> says that only the pod network is missing.</summary>
    public static bool IsOnlyNetworkError(string error) =>
        error.Contains("NetworkReady=false", StringComparison.Ordinal)
        && !error.Contains("RuntimeReady=false", StringComparison.Ordinal);

    public static RuntimeSandbox Of(PodSandbox message) =>
        Of(message.Id, message.Metadata, message.State, message.CreatedAt) with
        {
            Names = ClusterNames.Parse(LabelOf(message.Labels, ContainerLabels.Names)),
        };

    public static RuntimeSandbox Of(PodSandboxStatus message)
    {
        string main = message.Network?.Ip ?? "";
        return Of(message.Id, message.Metadata, message.State, message.CreatedAt) with
        {
            Addresses = main.Length == 0 ? []
                : [main, .. message.Network!.AdditionalIps.Select(static ip => ip.Ip)],
        };
    }

    public static RuntimeContainer Of(Container message) => new()
    {
        Id = message.Id,
        SandboxId = message.PodSandboxId,
        PodUid = LabelOf(message.Labels, ContainerLabels.PodUid),
        Name = message.Metadata.Name,
        Attempt = (int)message.Metadata.Attempt,
        State = Of(message.State),
        CreatedAt = TimeOf(message.CreatedAt),
        ImageRef = message.ImageRef,
        SpecImage = LabelOf(message.Labels, ContainerLabels.Image),
    };

    /// <param name="sandbox">The name of the image that all sandboxes have; empty if it does not matter.</param>
    public static RuntimeImage Of(Image message, string sandbox) =>
        new(message.Id, message.Uid?.Value, message.Username)
        {
            Size = (long)message.Size,
            Names = [.. message.RepoDigests, .. message.RepoTags],
            // containerd 1.6 does not mark the sandbox image as pinned.
            IsPinned = message.Pinned || message.RepoTags.Contains(sandbox),
        };

    public static ContainerUsage Of(ContainerStats message) => new(
        LabelOf(message.Attributes.Labels, ContainerLabels.PodUid),
        message.Attributes.Metadata.Name,
        NumberOf(message.Memory?.WorkingSetBytes),
        NumberOf(message.WritableLayer?.UsedBytes))
    {
        Id = message.Attributes.Id,
        Inodes = NumberOf(message.WritableLayer?.InodesUsed),
        CpuTime = TimeSpan.FromTicks(NumberOf(message.Cpu?.UsageCoreNanoSeconds) / TimeSpan.NanosecondsPerTick),
        MemoryWithCaches = NumberOf(message.Memory?.UsageBytes),
        ResidentMemory = NumberOf(message.Memory?.RssBytes),
        Swap = NumberOf(message.Swap?.SwapUsageBytes),
        SwapAvailable = NumberOf(message.Swap?.SwapAvailableBytes),
    };

    /// <param name="status">With its details.</param>
    /// <param name="driver">Null if the runtime has no call that reports it, as containerd before 2.0.</param>
    public static RuntimeSupport Of(StatusResponse status, CgroupDriver? driver) => new()
    {
        Handlers =
        [
            .. status.RuntimeHandlers.Select(static handler => new HandlerSupport(handler.Name)
            {
                HasRecursiveReadOnlyMounts = handler.Features?.RecursiveReadOnlyMounts == true,
                HasUserNamespaces = handler.Features?.UserNamespaces == true,
            }),
        ],
        HasStrictGroups = status.Features?.SupplementalGroupsPolicy == true,
        UsesSystemd = driver is null ? UsesSystemd(status.Info) : driver == CgroupDriver.Systemd,
        // containerd 1.6 has no such setting, and 1.7 has it off.
        IgnoresCdi = status.Info.TryGetValue("config", out string? text) && JsonNode.Parse(text) is { } config
            && config["containerd"] is not null && (bool?)config["enableCDI"] != true,
    };

    /// <summary>Empty if the runtime does not say.</summary>
    public static string SandboxImageIn(IDictionary<string, string> info)
    {
        if (!info.TryGetValue("config", out string? text))
        {
            return "";
        }

        using var config = JsonDocument.Parse(text);
        return config.RootElement.TryGetProperty("sandboxImage", out JsonElement name) ? name.GetString() ?? "" : "";
    }

    /// <summary>The setting registry.config_path; null if it is not reported, as by containerd 2.</summary>
    public static string? HostsPathIn(IDictionary<string, string> info) =>
        (info.TryGetValue("config", out string? text) ? JsonNode.Parse(text) : null)?["registry"]?["configPath"]
        ?.ToString();

    /// <summary>containerd 1.6 to 2.1 report their CNI settings in the same format.</summary>
    public static CniFolders CniFoldersOf(StatusResponse status)
    {
        JsonNode? settings = status.Info.TryGetValue("cniconfig", out string? text) ? JsonNode.Parse(text) : null;
        return new CniFolders(
            $"{settings?["PluginConfDir"]}" is [_, ..] folder ? folder : CniFolders.Default.Configuration,
            (settings?["PluginDirs"] as JsonArray)?.Select(static directory => $"{directory}")
                .FirstOrDefault(static directory => directory.Length > 0) ?? CniFolders.Default.Programs);
    }

    /// <param name="listed">The same container from a list, which alone names the sandbox.</param>
    /// <param name="note">The container's termination message; may be empty.</param>
    public static RuntimeContainer Of(ContainerStatus message, RuntimeContainer listed, string note) => listed with
    {
        State = Of(message.State),
        StartedAt = message.StartedAt > 0 ? TimeOf(message.StartedAt) : null,
        FinishedAt = message.FinishedAt > 0 ? TimeOf(message.FinishedAt) : null,
        ExitCode = message.ExitCode,
        Reason = ReasonOf(message),
        Message = message.Message.Length > 0 && note.Length > 0 ? $"{message.Message}: {note}" : message.Message + note,
        Image = message.Image?.Image ?? "",
        LogPath = message.LogPath,
        ImageRef = message.ImageRef,
    };

    private static RuntimeSandbox Of(
        string id, PodSandboxMetadata metadata, PodSandboxState state, long created) => new()
        {
            Id = id,
            Pod = new PodIdentity(metadata.Namespace, metadata.Name, metadata.Uid),
            Attempt = (int)metadata.Attempt,
            IsReady = state == PodSandboxState.SandboxReady,
            CreatedAt = TimeOf(created),
        };

    /// <summary>
    /// containerd 1.6 and 1.7 also report OOMKilled for containers that keep running after only a child process was
    /// killed, and for other containers in their pod.
    /// </summary>
    private static string ReasonOf(ContainerStatus message) =>
        message.Reason != OutOfMemory || message.ExitCode == KilledExitCode ? message.Reason
        : message.ExitCode == 0 ? "Completed"
        : "Error";

    private static ContainerRunState Of(ContainerState state) => state switch
    {
        ContainerState.ContainerCreated => ContainerRunState.Created,
        ContainerState.ContainerRunning => ContainerRunState.Running,
        ContainerState.ContainerExited => ContainerRunState.Exited,
        _ => ContainerRunState.Unknown,
    };

    /// <summary>By the options of containerd's default handler.</summary>
    private static bool UsesSystemd(Google.Protobuf.Collections.MapField<string, string> info)
    {
        JsonNode? settings = info.TryGetValue("config", out string? text) ? JsonNode.Parse(text)?["containerd"] : null;
        string handler = settings?["defaultRuntimeName"]?.ToString() ?? "";
        return settings?["runtimes"]?[handler]?["options"]?["SystemdCgroup"]?.GetValueKind() == JsonValueKind.True;
    }

    private static long NumberOf(UInt64Value? number) => long.CreateSaturating(number?.Value ?? 0);

    private static DateTimeOffset TimeOf(long nanoseconds) => DateTimeOffset.UnixEpoch.AddTicks(nanoseconds / 100);

    private static string LabelOf(Google.Protobuf.Collections.MapField<string, string> labels, string name) =>
        labels.TryGetValue(name, out string? value) ? value : "";
}
