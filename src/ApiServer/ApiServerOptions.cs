using System.Net;
using System.Net.Security;
using System.Security.Authentication;
using Keelson.ApiServer.Access.Options;
using Keelson.ApiServer.Addresses;
using Keelson.ApiServer.Audit;
using Keelson.ApiServer.Certificates;
using Keelson.ApiServer.Encryption;
using Keelson.Base.Seams;
using Keelson.Rpc.Server;

namespace Keelson.ApiServer;

/// <summary>Options of an API server.</summary>
public sealed record ApiServerOptions
{
    /// <summary>The address to listen on, with TLS; port 0 selects a free port.</summary>
    public required IPEndPoint Listen { get; init; }

    /// <summary>
    /// The address that is advertised to clients. By default the one it listens on, or the loopback address if that is
    /// unspecified.
    /// </summary>
    public IPAddress? AdvertisedAddress { get; init; }

    /// <summary>DNS names and IP addresses that its certificate has in addition to the default ones.</summary>
    public IReadOnlyList<string> ExtraNames { get; init; } = [];

    /// <summary>
    /// Accepts any certificate from a node that has not named its own. A kubelet's certificate is self-signed by
    /// default.
    /// </summary>
    public bool TrustsUnknownNodes { get; init; }

    /// <summary>The types of a node's addresses by which it is called, the preferred one first.</summary>
    public IReadOnlyList<string> NodeAddressTypes { get; init; } = ["InternalIP"];

    /// <summary>
    /// Owned by the caller; must stay valid while the server runs. Null if it has only <see cref="KeyFiles"/>.
    /// </summary>
    public required CertificateFiles? Certificates { get; init; }

    /// <summary>
    /// Further ports, at which the server authorizes and serves the metrics of others in its process.
    /// </summary>
    public IReadOnlyDictionary<int, Rpc.Metrics.ComponentMetrics> ComponentPorts { get; init; } =
        new Dictionary<int, Rpc.Metrics.ComponentMetrics>();

    public KeyFileOptions KeyFiles { get; init; } = new();

    /// <summary>The versions of TLS that clients may use; by default those of the platform.</summary>
    public SslProtocols TlsVersions { get; init; }

    /// <summary>Null for the cipher suites of the platform.</summary>
    public CipherSuitesPolicy? CipherSuites { get; init; }

    /// <summary>Where <c>admin.kubeconfig</c> is written, if the server has its own CAs for it.</summary>
    public required string DataDirectory { get; init; }

    /// <summary>Memory for the latest events; watches read older ones from the store.</summary>
    public long EventWindowBytes { get; init; } =
        Math.Min(32 << 20, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 16);

    /// <summary>The TTL of events after their last change, in whole seconds. The default is kube-apiserver's.</summary>
    public TimeSpan EventLife { get; init; } = TimeSpan.FromHours(1);

    /// <summary>How much revision history the store keeps; with zero the API server does not compact.</summary>
    public TimeSpan CompactionInterval { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>
    /// If more revision history than this is written, it is compacted earlier, but never the last two minutes. Zero for
    /// no limit.
    /// </summary>
    public long HistoryBytesMax { get; init; } = 512 << 20;

    /// <summary>For <c>keelson history</c>. Null records no changes, and leaves recorded ones alone.</summary>
    public ObjectHistoryOptions? History { get; init; }

    /// <summary>What /flagz shows, by names without dashes. It must hold no secret.</summary>
    public IReadOnlyDictionary<string, string> Flags { get; init; } = new Dictionary<string, string>();

    /// <summary>Asks the store's members for their state; null if the server cannot.</summary>
    public Func<Task<StoreReport>>? DescribeStore { get; init; }

    /// <summary>Responds to the other paths below /keelson, with null for an unknown one.</summary>
    internal Func<string, CancellationToken, Task<byte[]?>>? RespondAsMachine { get; init; }

    /// <summary>
    /// Gets the records of all machines at the start, and whenever one has lost its name. The watch cache waits for it.
    /// </summary>
    internal Action<IEnumerable<Client.Machines.KnownMachine>>? RevocationsChanged { get; init; }

    /// <summary>The space of a store in this process; null if the store enforces its quota itself.</summary>
    public Etcd.IStoreSpace? StoreSpace { get; init; }

    /// <summary>
    /// The network of the services' addresses, or one of each IP family with the primary one first. Once the store has
    /// the ServiceCIDR "kubernetes", that takes precedence, and this can only add the second family.
    /// </summary>
    public IReadOnlyList<IPNetwork> ServiceRanges { get; init; } = [IPNetwork.Parse("10.96.0.0/16")];

    /// <summary>The ports that services can have on nodes. The default is kube-apiserver's.</summary>
    public PortRange NodePorts { get; init; } = new(30000, 32767);

    /// <summary>File with static tokens (docs/operations/api-access.md); null for none.</summary>
    public string? TokenFile { get; init; }

    /// <summary>Issuers of tokens, webhooks and proxies; by default there are none.</summary>
    public AccessOptions Access { get; init; } = new();

    /// <summary>
    /// The version of Kubernetes for a new cluster, or to which an existing one is raised once all its masters can
    /// serve it. With null a new cluster gets the newest, and an existing one keeps its own.
    /// </summary>
    public KubernetesVersion? EmulatedVersion { get; init; }

    /// <summary>
    /// Chooses strict or lenient validation for all servers of a cluster that began without a stored
    /// version. With null the cluster keeps its last choice. Other clusters are always strict.
    /// </summary>
    public bool? ValidatesStrictly { get; init; }

    /// <summary>
    /// Whether objects that kube-apiserver stored may lose the fields that the cluster's version does not support.
    /// Otherwise such objects stop the first start, and cannot be changed.
    /// </summary>
    public bool DropsUnsupportedFields { get; init; }

    /// <summary>Whether resource.k8s.io is also served as v1beta2, which Kubernetes has but turns off.</summary>
    public bool ServesBetaDevices { get; init; }

    /// <summary>Whether clients can only read objects, as when a backup is served.</summary>
    internal bool IsReadOnly { get; init; }

    /// <summary>Whether clients' writes are refused for now, because a restore is about to begin.</summary>
    internal Func<bool>? AreWritesPaused { get; init; }

    /// <summary>The value of <see cref="Client.Failover.GenerationHeader"/>; null to send none.</summary>
    internal long? GenerationBegan { get; init; }

    public AdmissionOptions Admission { get; init; } = new();

    /// <summary>/healthz and /readyz fail until this completes, so that clients wait for other components.</summary>
    public Task Readiness { get; init; } = Task.CompletedTask;

    /// <summary>Null if no request is recorded.</summary>
    public AuditOptions? Audit { get; init; }

    /// <summary>Null if objects are stored as they are.</summary>
    public EncryptionOptions? Encryption { get; init; }

    /// <summary>
    /// Requests are sorted by flow schemas into priority levels, which share the sum of both limits of concurrent
    /// requests. Otherwise each limit applies separately, and requests beyond it are refused.
    /// </summary>
    public bool HasFlowControl { get; init; } = true;

    /// <summary>Limit of concurrent get and list requests. The default is kube-apiserver's.</summary>
    public int ReadsInFlightMax { get; init; } = 400;

    /// <summary>
    /// Limit of other concurrent requests, except long-running ones. The default is kube-apiserver's.
    /// </summary>
    public int WritesInFlightMax { get; init; } = 200;

    /// <summary>
    /// Limits the memory of responses that are buffered; shared with the store if both run in one process.
    /// </summary>
    public AdmissionGate UnsentAnswers { get; init; } = AnswerMemory.OfThisProcess();

    /// <summary>
    /// Timeout of requests except long-running ones. The default is kube-apiserver's (apiserver, pkg/server/config.go).
    /// </summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>
    /// Writes status.typeChecking of admission policies, which is the work of a controller in Kubernetes.
    /// </summary>
    public bool ChecksPolicyTypes { get; init; } = true;

    /// <summary>A new node gets no pods until the node controller, which has to run, has seen it ready.</summary>
    public bool TaintsNewNodes { get; init; }

    /// <inheritdoc cref="Admission.Plugins.NodeRestriction.GuardsPodRanges"/>
    internal bool GuardsPodRanges { get; init; }

    /// <inheritdoc cref="Admission.Plugins.NodeRestriction.OwnNode"/>
    internal string? OwnNode { get; init; }

    /// <summary>Returns the address at which a 1:1 NAT offers this server to other networks now, if any.</summary>
    internal Func<IPAddress?>? FindPublicAddress { get; init; }

    /// <summary>Null unless this server is that of a master which others may join.</summary>
    internal string? MasterName { get; init; }

    /// <summary>
    /// The names of all masters, also of those that are down; may throw an <see cref="IOException"/>.
    /// </summary>
    internal Func<Task<IReadOnlyList<string>>> ListMasters { get; init; } =
        static () => Task.FromResult<IReadOnlyList<string>>([]);

    /// <summary>How many threads may work for one flow at a time.</summary>
    internal int ThreadsPerFlow { get; init; } = Math.Max(1, Environment.ProcessorCount / 2);

    /// <summary>For timestamps, tokens and timeouts. Sockets and the renewal of certificates keep real time.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>For names and uids in a simulation; null for cryptographic random numbers.</summary>
    internal IRandom? Random { get; init; }

    /// <summary>How the proxy reaches pods where there is no network of pods; null for TCP.</summary>
    internal Func<SocketsHttpConnectionContext, CancellationToken, ValueTask<Stream>>? ProxyConnect { get; init; }
}
