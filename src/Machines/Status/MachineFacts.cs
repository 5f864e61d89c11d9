using Keelson.Base.Identity;
using Keelson.Hosting.Local;
using Keelson.Hosting.Manifests;
using Keelson.Machines.Checks;
using Keelson.NodeAgent.Network.Routes;
using Keelson.NodeAgent.Network.WireGuard;
using Keelson.StoreServer.Repairs;

namespace Keelson.Machines.Status;

/// <summary>All that <c>keelson status</c> has found out on a machine, before it is diagnosed.</summary>
internal sealed record MachineFacts
{
    public required string Directory { get; init; }

    /// <summary>Null for a single-machine cluster.</summary>
    public required MachineFile? Machine { get; init; }

    public required DateTimeOffset Now { get; init; }

    /// <summary>Null if none was found.</summary>
    public ProcessFacts? Process { get; init; }

    public long DiskFreeBytes { get; init; } = long.MaxValue;

    /// <summary>Those of the directory's file system; zeros if it has no fixed number.</summary>
    public (long Free, long All) Inodes { get; init; }

    /// <summary>Whether systemd runs this directory.</summary>
    public bool IsInstalled { get; init; }

    /// <summary>What the service printed last before it failed; null unless it is known to have failed.</summary>
    public string? LastError { get; init; }

    /// <summary>The arguments of the last start; empty if they are not known.</summary>
    public IReadOnlyList<string> StartArguments { get; init; } = [];

    /// <summary>The machine's present address; null if it still has the recorded address.</summary>
    public string? NewAddress { get; init; }

    /// <summary>Whether the container runtime is the one that <c>keelson setup</c> has installed.</summary>
    public bool HasOwnRuntime { get; init; }

    /// <summary>Why the container runtime cannot be used; null if it can.</summary>
    public QueryFailure? RuntimeError { get; init; }

    public IReadOnlyList<ServerFacts> Servers { get; init; } = [];

    /// <summary>Null unless this is a node that reaches no master.</summary>
    public OfflineFacts? Offline { get; init; }

    /// <summary>Differences between the compared flags of the running masters.</summary>
    public IReadOnlyList<string> Differences { get; init; } = [];

    /// <summary>Null on a node.</summary>
    public StoreFacts? Store { get; init; }

    public DiskNotes Disk { get; init; } = new();

    /// <summary>Why this machine's store member does not run as who it was; null if it may.</summary>
    internal (string Reason, bool StaysOut)? Verdict { get; init; }

    /// <inheritdoc cref="RestoreHold.FindRestorer"/>
    public string? HeldBy { get; init; }

    /// <summary>The election leases that should have a holder.</summary>
    public IReadOnlyList<LeaseFacts> Leases { get; init; } = [];

    /// <summary>A node sees only itself.</summary>
    public IReadOnlyList<NodeFacts> Nodes { get; init; } = [];

    /// <summary>All machines of the cluster but simulated ones; empty unless this one is a master.</summary>
    public IReadOnlyList<ClusterMachine> Machines { get; init; } = [];

    /// <inheritdoc cref="MachineReport.ClusterBegan"/>
    public long ClusterBegan { get; init; }

    /// <summary>Machines of other clusters that have this one's keys, by the address at which they respond.</summary>
    public IReadOnlyList<(string Address, MachineReport? Report)> Rivals { get; init; } = [];

    /// <summary>On a node, the API servers of a cluster that a restore has replaced.</summary>
    public IReadOnlyList<string> FormerServers { get; init; } = [];

    /// <summary>Whether a cluster with other keys responds at this one's virtual IP.</summary>
    public bool IsVirtualAddressTaken { get; init; }

    /// <summary>This machine's; null if it has no directory volumes.</summary>
    public VolumeFolder? VolumeFolder { get; init; }

    /// <summary>This machine's; null if it does not use WireGuard.</summary>
    public PeerReport? WireGuard { get; init; }

    /// <summary>This machine's; null if it checks no VXLAN paths.</summary>
    public VxlanReport? Vxlan { get; init; }

    /// <summary>The names of the cluster's PersistentVolumes; null if they were not read.</summary>
    public IReadOnlySet<string>? VolumeNames { get; init; }

    /// <summary>The directory volumes that are bound to claims.</summary>
    public IReadOnlyList<BoundDirectory> BoundDirectories { get; init; } = [];

    /// <summary>Why leases and nodes are not known; null if they are.</summary>
    public QueryFailure? Unknown { get; init; }

    public IReadOnlyList<CertificateFacts> Certificates { get; init; } = [];

    public IReadOnlyList<ManifestResult> Manifests { get; init; } = [];

    /// <inheritdoc cref="HintFile.ImageErrors"/>
    public IReadOnlyList<string> ImageErrors { get; init; } = [];

    public IReadOnlyList<Trouble> Troubles { get; init; } = [];

    /// <summary>Null unless this is a master that others can join, and they were read.</summary>
    public RemovalFacts? Removals { get; init; }

    /// <summary>See <see cref="CopiedNode"/>.</summary>
    public bool IsCopy { get; init; }

    /// <summary>Null if there are no NetworkPolicies, or if they were not read.</summary>
    public PolicyFacts? Policies { get; init; }

    /// <summary>A rotation of the cluster's keys is under way.</summary>
    public bool IsRotating { get; init; }

    /// <summary>Null if none are scheduled.</summary>
    public BackupFacts? Backups { get; init; }

    public BackupLag? ContinuousBackup { get; init; }

    /// <summary>Null if nothing was tried.</summary>
    public CheckFacts? Checks { get; init; }

    /// <summary>A cluster of one machine learns its name from its own report.</summary>
    public string OwnName => Machine?.Name ?? Machines.FirstOrDefault(IsOwn)?.Name ?? "this machine";

    public bool IsNode => Machine is { Role: MachineRole.Node };

    public bool IsArbiter => Machine is { IsArbiter: true };

    /// <summary>Whether some other master responds, and none with a certificate of this machine's CAs.</summary>
    public bool IsLockedOut
    {
        get
        {
            QueryFailure?[] errors =
            [
                .. from server in Servers where !server.IsOwn select server.Error,
                .. from member in Store is { IsExternal: false } ? Store.Members : []
                   where member.Name != Machine?.Name
                   select member.Error,
            ];
            return Machine is not null && !errors.Contains(null)
                && errors.Any(static error => error!.Kind == FailureKind.UnknownAuthority);
        }
    }

    /// <summary>From inside a container the process may not be visible.</summary>
    public bool Runs => Process is not null || Servers.Any(static server => server is { IsOwn: true, Error: null })
        || (IsArbiter && Store is { Leader: not null });

    /// <summary>Names the API servers and nodes of releases that are too old; null if there are none.</summary>
    public string? DescribeRetired()
    {
        string[] names =
        [
            .. from server in Servers where OldestRelease.RefusesVersion(server.Version) select server.Address,
            .. from node in Nodes
               where !node.IsSimulated && OldestRelease.RefusesVersion(node.Version)
               select node.Name,
        ];
        return names.Length == 0 ? null : $"{Finding.List(names)}: {OldestRelease.Refusal}";
    }

    /// <summary>A cluster of one machine has one master, and so needs no name for it.</summary>
    public bool IsOwn(ClusterMachine other) => other.Role == (Machine?.Role ?? MachineRole.Master)
        && (Machine is null || other.Name == Machine.Name);

    /// <summary>The name of the master that runs an API server, or else the server's address.</summary>
    public string NameOf(ServerFacts server)
    {
        string host = new Uri($"https://{server.Address}").Host;
        string? known = Store?.Masters?.FirstOrDefault(master => master.Value == server.Address).Key
            ?? Store?.Members.FirstOrDefault(member => member.Url.Length > 0 && new Uri(member.Url).Host == host)?.Name;
        return server.IsOwn ? OwnName : known ?? server.Address;
    }

    /// <summary>Null if the machine has no store member.</summary>
    public StoreMemberFacts? MemberOf(ClusterMachine machine)
    {
        if (machine.Role == MachineRole.Node || Store is not { IsExternal: false } store)
        {
            return null;
        }

        return store.Members.FirstOrDefault(member => Machine is null || member.Name == machine.Name);
    }

    /// <inheritdoc cref="StopRule"/>
    public StopVerdict JudgeStop(ClusterMachine machine) => Store switch
    {
        null => new(KeepsMajority: true, []),
        { IsExternal: true } when machine.Role == MachineRole.Master => StopRule.JudgeMaster(Store, machine.Name),
        _ => StopRule.Judge(Store, MemberOf(machine)),
    };
}

/// <param name="IsPaused">By a signal or a debugger.</param>
/// <param name="IsReplaced">The process's executable has been replaced.</param>
internal sealed record ProcessFacts(int Id, bool IsPaused = false, bool IsReplaced = false);

/// <summary>An API server.</summary>
/// <param name="Address">HOST:PORT.</param>
internal sealed record ServerFacts(string Address)
{
    public bool IsOwn { get; init; }

    /// <summary>Why there was no response; null if there was one.</summary>
    public QueryFailure? Error { get; init; }

    /// <summary>It responds with a certificate that none of this machine's CAs has signed.</summary>
    public bool IsStranger => Error?.Kind == FailureKind.UnknownAuthority;

    public bool IsReady { get; init; }

    /// <summary>See <see cref="Client.Failover.GenerationHeader"/>.</summary>
    public long? GenerationBegan { get; init; }

    /// <summary>Why it is not ready, if it says so.</summary>
    public string? Reason { get; init; }

    public string Version { get; init; } = "";
}

/// <param name="Members">Empty if no member list could be read. For an external store, its endpoints.</param>
internal sealed record StoreFacts(IReadOnlyList<StoreMemberFacts> Members)
{
    /// <summary>
    /// The store is external: its endpoints need not be members, so nothing can be said about a quorum.
    /// </summary>
    public bool IsExternal { get; init; }

    /// <summary>
    /// The masters that have recorded themselves in an external store, by name, each with its API server; that is null
    /// while the master does not run. Null if they were not read.
    /// </summary>
    public IReadOnlyDictionary<string, string?>? Masters { get; init; }

    public bool NamesAllMasters => IsExternal ? Masters is not null : Members.Count > 0;

    /// <summary>A name; empty if there is none, and null if no member that would know was reached.</summary>
    public string? Leader { get; init; }

    /// <summary>In etcd's words.</summary>
    public IReadOnlyList<string> Alarms { get; init; } = [];

    /// <summary>The members for which an alarm or a warning contains a word.</summary>
    public IReadOnlyList<string> NamesWith(string word) =>
    [
        .. from member in Members
           where Alarms.Any(alarm => alarm.StartsWith($"memberID:{member.Id} ", StringComparison.Ordinal)
               && alarm.Contains(word, StringComparison.Ordinal))
           select member.Name,
    ];

    public long UsedBytes { get; init; }

    /// <summary>0 if it is not known.</summary>
    public long QuotaBytes { get; init; }
}

/// <param name="Name">The member's name, or its address if no name is known.</param>
/// <param name="Error">Why there was no response; null if there was one.</param>
/// <param name="IsLearner">The member does not vote yet.</param>
internal sealed record StoreMemberFacts(string Name, QueryFailure? Error = null, bool IsLearner = false)
{
    public ulong? Id { get; init; }

    public bool IsArbiter { get; init; }

    /// <summary>Its peer URL; empty for an endpoint of an external store.</summary>
    public string Url { get; init; } = "";

    /// <summary>That of its machine; null if that was not asked.</summary>
    public MachineResponse? Response { get; init; }

    /// <summary>Why the vote of a member that responds does not count, or is not known to.</summary>
    public string? Doubt => Response?.Error?.Text ?? Response?.Report?.VoteObstacle;

    public bool Counts => Error is null && !IsLearner && Doubt is null;

    /// <summary>Whether one of the two reports that it has no connection with the other.</summary>
    public bool IsCutFrom(StoreMemberFacts other) => Lacks(other) || other.Lacks(this);

    private bool Lacks(StoreMemberFacts other) => Response?.Report?.Unreached?.Contains(other.Name) == true;
}

/// <param name="Last">Null if there is none.</param>
/// <param name="Error">Why the last attempt failed; empty if it did not.</param>
internal sealed record BackupFacts(string Folder, DateTimeOffset? Last, string Error);

/// <param name="Work">"controllers" or "scheduler".</param>
/// <param name="Holder">A machine's name; empty for none.</param>
/// <param name="End">By the holder's clock.</param>
internal sealed record LeaseFacts(string Work, string Holder, DateTimeOffset End);

/// <param name="Name">A file, or who presents it.</param>
/// <param name="Renewal">How the user gets a new certificate.</param>
internal sealed record CertificateFacts(string Name, string Renewal)
{
    public DateTimeOffset NotBefore { get; init; }

    public DateTimeOffset End { get; init; }

    /// <summary>While its machine runs.</summary>
    public bool RenewsItself { get; init; }

    /// <summary>Why it cannot be read; null if it can.</summary>
    public string? Error { get; init; }
}
