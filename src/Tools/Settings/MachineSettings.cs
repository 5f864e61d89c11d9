using Keelson.Base.Codec;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;

namespace Keelson.Tools.Settings;

/// <summary>
/// How a master or node runs. Typed flags win over the configuration file, and both over what the machine inherits.
/// </summary>
/// <param name="DataDirectory">An absolute path.</param>
/// <param name="Own">The typed flags and the file's, as the command that runs the machine takes them.</param>
internal sealed record MachineSettings(string DataDirectory, MachineRole Role, FlagSet Own)
{
    /// <summary>The kubelet's default for --eviction-hard.</summary>
    public const string ServerEviction = "memory.available<100Mi,nodefs.available<10%,nodefs.inodesFree<5%,"
        + "imagefs.available<15%,imagefs.inodesFree<5%";

    /// <summary>The kubelet's default for --image-gc-high-threshold.</summary>
    public const int ServerImagePercent = 85;

    public static string HostName => Environment.MachineName.ToLowerInvariant();

    /// <summary>Null for the first master of a cluster.</summary>
    public JoinRequest? Join { get; init; }

    /// <summary>What a machine has from its cluster and its data directory, once it has joined.</summary>
    public FlagSet Inherited { get; init; } = [];

    /// <summary>The arguments that start the machine again, which <c>keelson status</c> prints.</summary>
    public IReadOnlyList<string> StartArguments { get; init; } = [];

    public bool IsMaster => Role == MachineRole.Master;

    public bool IsArbiter => Role == MachineRole.Arbiter;

    public FlagSet Merged => Own.WithDefaults(Inherited);

    public ClusterSettings Cluster => new(Merged);

    /// <summary>The name that the user has given the machine; null for none.</summary>
    public string? Name => Own.Find(FlagNames.NodeName);

    /// <summary>The address that the user has fixed; null for none.</summary>
    public string? Address =>
        Own.Find(Role == MachineRole.Node ? FlagNames.NodeIP : FlagNames.AdvertiseAddress) is { } text
            ? IPText.Expand(text)
            : null;

    /// <summary>The endpoint of the container runtime; empty for none, and null if it is not chosen yet.</summary>
    public string? Runtime => Merged.Find(FlagNames.Runtime);

    public bool EncryptsSecrets => Merged.IsOn(FlagNames.SecretsEncryption);

    /// <summary>Null unless the machine has joined, and follows the changes of its address.</summary>
    public AddressTracking? JoinedTracking =>
        Join is not null && Address is null ? new(DataDirectory, AddressOrigin.Joined) : null;
}
