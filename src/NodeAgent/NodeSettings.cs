namespace Keelson.NodeAgent;

/// <summary>How pods are run, the same for all pods of a node.</summary>
public sealed record NodeSettings
{
    /// <summary>
    /// The addresses of the cluster's DNS service; empty if there is none, and pods then use the node's resolvers.
    /// </summary>
    public IReadOnlyList<string> ClusterDns { get; init; } = [];

    public string ClusterDomain { get; init; } = "cluster.local";

    /// <summary>The node's name servers, which pods get unless they ask the cluster's.</summary>
    public string ResolverFile { get; init; } = "/etc/resolv.conf";

    /// <summary>Sysctls that pods may set besides the safe ones: names, or prefixes ending in a star.</summary>
    public IReadOnlyList<string> AllowedUnsafeSysctls { get; init; } = [];

    /// <summary>
    /// Where the files of pods are kept: volumes, /etc/hosts. Empty if containers get none, as simulated ones do.
    /// </summary>
    public string DataDirectory { get; init; } = "";

    /// <summary>The folder with static pod manifests; empty for none.</summary>
    public string StaticPodDirectory { get; init; } = "";

    /// <summary>How old the contents of ConfigMaps, Secrets and others may get in volumes, and for restarts.</summary>
    public TimeSpan VolumeRefreshPeriod { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>How long a call to a plugin, or the wait for an attachment, may take.</summary>
    public TimeSpan DriverTimeout { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>How long the ResourceSlices of a driver outlast it (kubelet: defaultWipingDelay).</summary>
    internal TimeSpan DriverAbsenceMax { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Where logs of containers go, a folder for each pod; empty for no logs.</summary>
    public string LogDirectory { get; init; } = "";

    /// <summary>Where log collectors find a link to the log of each container; empty for no links.</summary>
    public string LogLinkDirectory { get; init; } = "";

    /// <summary>A log is rotated at this size.</summary>
    public long LogBytesMax { get; init; } = 10 << 20;

    /// <summary>How often the size of logs is checked.</summary>
    public TimeSpan LogCheckPeriod { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How many files of a container's log are kept.</summary>
    public int LogFilesMax { get; init; } = 5;

    /// <summary>Unused images are removed when their disk is this many percent full; 0 for never.</summary>
    public int ImageHighPercent { get; init; }

    /// <summary>Image removal stops when the disk is at most this many percent full.</summary>
    public int ImageLowPercent { get; init; } = 80;

    /// <summary>Younger images stay: a container may be about to use them.</summary>
    public TimeSpan ImageAgeLeast { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>How often the images' disk is checked.</summary>
    public TimeSpan ImageCheckPeriod { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>
    /// Pods are evicted when one of these holds, as kubelet's --eviction-hard has them:
    /// "memory.available&lt;100Mi,nodefs.available&lt;10%". The latter is the disk with <see cref="DataDirectory"/>,
    /// "imagefs.available" the one with the images. There are also "nodefs.inodesFree", "imagefs.inodesFree" and
    /// "pid.available". Empty for never.
    /// </summary>
    public string EvictionHard { get; init; } = "";

    /// <summary>Eviction thresholds that must hold for their <see cref="EvictionSoftGrace"/>.</summary>
    public string EvictionSoft { get; init; } = "";

    /// <summary>For each soft threshold: "memory.available=1m30s".</summary>
    public string EvictionSoftGrace { get; init; } = "";

    /// <summary>Limits the grace period of a pod that a soft threshold evicts; negative for no limit.</summary>
    public TimeSpan EvictionPodGraceMax { get; init; }

    /// <summary>What is kept for the machine's other programs: "cpu", "memory", "ephemeral-storage", "pid".</summary>
    public IReadOnlyDictionary<string, Quantity> Reserved { get; init; } = new Dictionary<string, Quantity>();

    /// <summary>How many processes and threads a pod may have; 0 for any number.</summary>
    public long PodProcessesMax { get; init; }

    /// <summary>A container that names no seccomp profile gets the runtime's default one, instead of none.</summary>
    public bool HasDefaultSeccomp { get; init; }

    /// <summary>The providers' logins are tried after those of a pod's secrets.</summary>
    public IReadOnlyList<CredentialProvider> CredentialProviders { get; init; } = [];

    /// <summary>The registries' logins are tried last.</summary>
    public IReadOnlyList<Registry> Registries { get; init; } = [];

    /// <summary>The names of images that are never removed, because they could not be pulled again.</summary>
    public IReadOnlyList<string> KeptImages { get; init; } = [];

    /// <summary>How often the eviction thresholds are checked.</summary>
    public TimeSpan PressureCheckPeriod { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long the next eviction waits for the previous pod to be cleaned up (kubelet: podCleanupTimeout).
    /// </summary>
    internal TimeSpan ReclaimTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The longest that the node reports a recurring pressure condition after its cause has gone.</summary>
    public TimeSpan PressureHold { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>The control group around all pods, "/kubepods" for example; empty for the runtime's own.</summary>
    public string CgroupRoot { get; init; } = "";

    /// <summary>
    /// Sandboxes that the API server does not know stay if they have no folder in <see cref="DataDirectory"/>.
    /// Otherwise all go, as with a kubelet.
    /// </summary>
    internal bool KeepsForeignPods { get; init; }

    /// <summary>Containers are real, and get files.</summary>
    internal bool KeepsFiles => DataDirectory.Length > 0;
}
