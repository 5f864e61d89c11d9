using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Keelson.Architecture.Rules;

/// <summary>
/// Checks the layering of folders: each may use only those on lower layers, none on its own, so that no two folders
/// depend on each other.
/// </summary>
/// <remarks>
/// A layer lists folders, and files in the namespace's root. For example, in Keelson.Store <c>Bytes.cs</c> is a root
/// file on a layer below all folders; <c>KeyValueStore.cs</c> is one too, but no layer lists it, so it is on
/// <see cref="Layers.Top"/>. A nested folder belongs to its parent unless it is listed itself.
/// </remarks>
internal static class LayerRules
{
    /// <summary>Each namespace with its layers, from the lowest up.</summary>
    private static readonly Layers[] All =
    [
        new("Keelson.ApiServer",
            ["AccessOptions.cs", "AuditOptions.cs", "EncryptionOptions.cs", "OidcOptions.cs", "PortRange.cs",
                "RequestHeaderOptions.cs", "ReviewWebhookOptions.cs", "ServiceAccountOptions.cs", "Requests",
                "AdmissionOptions.cs", "KeyFileOptions.cs", "MachineRoots.cs", "TokenKeys.cs", "WebhookUser.cs",
                "HistoryTrouble.cs", "ObjectHistoryOptions.cs", "StoreMemberReport.cs"],
            ["Storage", "StoreReport.cs", "Transport"],
            ["CertificateFiles.cs", "NodeCertificates.cs", "ServerKeys.cs", "ServingTls.cs", "Registry/Resources"],
            ["Admission", "Authentication/Tokens", "ChangeLog", "Registry/ManagedFields", "Serializers",
                "Transport/Webhooks"],
            ["Admission/Plugins", "Admission/PodSecurity", "Handlers/Discovery", "Pipeline/Audit",
                "Storage/Encryption", "WatchCache"],
            ["Admission/Quotas", "Handlers/OpenApi", "Machines", "Registry"],
            ["Extensions/Aggregation", "Extensions/CustomResources", "FlowControl", "Handlers", "Registry/Services"],
            ["Authentication", "Extensions/ResourceMetrics"], ["Authorization"],
            ["Admission/Matching", "Admission/Permissions"], ["Handlers/Reviews"],
            ["Admission/Optional", "Admission/Policies", "Admission/Webhooks", "ApiServerOptions.cs",
                "Pipeline/Metrics"],
            ["Admission/Mutations", "Registry/Versions"], ["Pipeline"], ["Pipeline/Stages"], [Layers.Top]),
        new("Keelson.Base", [Layers.Top], ["Identity"], ["Codec", "Memory", "Seams", "Tasks"], ["Input"], ["Net"]),
        new("Keelson.Cel",
            ["Types"], ["Values"], ["Costs"], ["Functions"], ["Syntax"], ["Checking", "Evaluation"], [Layers.Top]),
        new("Keelson.Cli", ["Help"], ["Flags"], ["Commands"], [Layers.Top]),
        new("Keelson.Tools",
            ["Processes", "Progress", "Settings"], ["Stores"],
            ["Backups", "Changes", "Machines", "Migration", "Serving"], ["Keys", "Units"], ["Setup"], ["Rollouts"]),
        new("Keelson.Tools.Keys", ["Lines", "Sources"], [Layers.Top]),
        new("Keelson.Dashboard", ["Rows"], ["Verdicts"], ["Following"], ["Serving"], [Layers.Top]),
        new("Keelson.Hosting",
            ["Flags", "HostContext.cs", "Text"], ["Clients", "Local", "Scheduling", "Stores"], ["Nodes"],
            ["ControlPlane"], ["Manifests"], [Layers.Top]),
        new("Keelson.Machines",
            ["Checks", "Cloud", "Membership"], ["Status"], ["Plans"], ["Keys"], ["Backups"], ["Installation"],
            ["Settings", "Support", "Upgrades"], [Layers.Top]),
        new("Keelson.Testing", ["Clocks"], ["Waits"], ["Manifests", "Running"], [Layers.Top]),
        new("Keelson.Operators",
            ["OperatorDeployment.cs", "ReconcileResult.cs"], ["IFinalizer.cs", "IReconciler.cs", "OperatorOptions.cs"],
            ["Running"], ["Manifests"], [Layers.Top]),
        new("Keelson.Controllers",
            ["Plans"], ["Ownership"], ["Loop", "Pods"], ["History", "Kinds", "Services", "Storage"],
            ["Attachments", "Autoscalers", "Cloud", "Directories", "EphemeralVolumes", "VolumeBinding",
                "VolumeProtection"],
            ["Balancers", "CronJobs", "DaemonSets", "Deployments", "EndpointObjects", "EndpointSlices", "FinishedJobs",
                "GarbageCollection", "Jobs", "Namespaces", "NodeLifecycle", "NodeSettings", "PodGarbage", "ReplicaSets",
                "RoleAggregation", "RootCertificates", "ServiceAccounts", "ServiceRanges", "StatefulSets",
                "Certificates", "Disruptions", "Quotas", "ResourceClaims", "TaintEviction", "Tokens"],
            [Layers.Top]),
        new("Keelson.Etcd",
            [Layers.Top], ["Messages"], ["EtcdMethod.cs", "EtcdMethods.cs", "KeyValueCalls.cs"], ["Client"]),
        new("Keelson.EtcdServer",
            ["Json", "Logging", "Mirroring"], ["Discovery", "Flags", "Gateway", "Takeover"],
            ["Debugging", "KeysV2"], ["Proxies"], [Layers.Top]),
        new("Keelson.Network",
            ["Addresses.cs", "IPFamily.cs", "PodAddresses.cs"], ["Rules"], ["Dns", "Routes"],
            ["Balancers", "Services", "WireGuard"], ["Firewalls", "Policies"], [Layers.Top]),
        new("Keelson.NodeAgent",
            ["CloudMembership.cs", "CredentialProvider.cs", "MachineSupport.cs", "NodeCaller.cs", "NodeDescription.cs",
                "NodeServerOptions.cs", "Values"],
            ["Clocks", "Files", "Logging", "Runtime"], ["NodeSettings.cs", "Registry.cs"],
            ["Credentials", "Csi", "Isolation", "Network", "Situation"],
            ["Configs", "Devices", "Offline", "Status"], ["Admission", "Planning", "Probes"], ["Context"],
            ["Inputs", "Logs", "Resources"],
            ["Cri", "Images", "Nodes", "Volumes"], ["Workers"], ["Checks", "Eviction", "Static"], ["Stats"],
            ["Serving"], ["Tunnels"], [Layers.Top], ["Simulated"]),
        new("Keelson.NodeAgent.Network",
            ["ApiDetour.cs", "LocalPods.cs", "NameCache.cs", "ServiceSlices.cs"], ["Dns", "Netlink"], ["Cni"],
            ["NodeNetworkOptions.cs"], ["Proxy"], ["Balancers", "Routes"], ["WireGuard"], [Layers.Top]),
        new("Keelson.Objects",
            ["CsiNames.cs", "CustomFieldAttribute.cs", "CustomKindAttribute.cs", "GoStrings.cs", "IntOrString.cs",
                "Names.cs", "NetworkAddress.cs", "NodeDirectories.cs", "Quantity.cs", "QuantityFormat.cs",
                "QuantityText.cs", "Seconds.cs", "WellKnown.cs", "KubernetesVersion.cs", "ImageNames.cs",
                "GroupVersion.cs", "Feature.cs", "FeatureSet.cs"],
            ["Json"], ["Protobuf", "RawJson.cs"], ["Codecs"], ["ApiextensionsV1", "MetricsV1beta1", "Rules", "Tables"],
            ["Patches"], ["Columns", "Defaults", "Schemas"], ["Custom"], [Layers.Top],
            ["AppliedJson.cs", "Credentials", "ManagedFields", "PodResources.cs", "QosClass.cs", "Rules/IKindRules.cs",
                "Schedules", "Selection"],
            ["Quotas"]),
        new("Keelson.Raft",
            ["ForwardedProposal.cs"], ["Log", "Membership", "Replication"], ["Forwarding", "Messages"], [Layers.Top]),
        new("Keelson.Rpc",
            ["IMessageReader.cs", "IMessageWriter.cs", "RpcCall.cs", "RpcResult.cs", "RpcStatus.cs", "StatusCode.cs"],
            ["Reservations"], ["Certificates", "Framing", "Health", "Metrics", "Tunnels"], ["Server"], [Layers.Top]),
        new("Keelson.Rpc.Server",
            ["AdmissionGate.cs", "AnswerMemory.cs", "HostHeaderEncoding.cs", "Http2Error.cs", "Http2Exception.cs",
                "HttpServerOptions.cs", "IConnectionObserver.cs", "ListenAddress.cs", "UnixSocket.cs"],
            ["Connections", "Headers"], ["Http2"], [Layers.Top]),
        new("Keelson.Scheduler",
            ["Configuration", "SchedulingException.cs"],
            ["SchedulerLogMessages.cs", "SchedulerMetrics.cs", "SchedulerOptions.cs", "Siblings.cs"],
            ["Devices", "Pods", "Volumes"], ["Cluster"],
            ["Filters", "Queue"], ["Scores"], ["Decisions"], ["Writes"], [Layers.Top]),
        new("Keelson.Remote", ["RemoteStoreOptions.cs"], ["Calls"], [Layers.Top]),
        new("Keelson.StoreServer",
            ["Logging"], ["Options", "Replication"], ["CatchUp", "Certificates", "Metrics"], ["Peers"],
            ["Membership"], ["Access", "Repairs"], ["Serving", "Startup"], ["Http", "Handlers"], [Layers.Top]),
        new("Keelson.Store",
            ["Bytes.cs", "BytesJsonConverter.cs", "FileFormat.cs", "KeyRange.cs", "LeaseGrant.cs", "NumberedFile.cs",
                "StoreDamageException.cs", "StoreError.cs", "StoreException.cs", "StoreVersionException.cs",
                "StrictUtf8.cs", "UnreadableFileException.cs"],
            ["Log", "Tree"], ["History"],
            ["KeyValue.cs", "OperationResult.cs", "PutOptions.cs", "RangeQuery.cs", "RangeResult.cs", "StoreAlarm.cs",
                "TransactionResult.cs"],
            ["Requests", "SnapshotFiles"], ["Comparison.cs", "Condition.cs", "Operation.cs", "Transaction.cs"],
            ["Indexes/Layout", "Watch"], ["Mvcc"], ["Checkpoint"], ["CatchUp"],
            ["EngineTuning.cs", "HistoryHash.cs", "IStoreObserver.cs", "RestoreOptions.cs", "RestoreResult.cs",
                "StoreOptions.cs", "BackupSpan.cs", "ContinuousBackupOptions.cs", "ContinuousBackupStatus.cs",
                "IBackupTarget.cs", "LocalAccessMode.cs"],
            ["Host"], [Layers.Top])
        {
            TopFolders = ["Collections", "Indexes", "Locks"],
        },
        new("Keelson.Store.Host",
            ["SystemClock.cs", "SystemRandom.cs"], ["Checks", "Disk"], ["Threads"], ["Proposals"], ["Order"],
            ["Scrubbing"], ["Maintenance"], ["Snapshots"], ["Repair"], ["Engine"],
            ["Backups", "Diagnostics", "Local"]),
        new("Keelson.Validation",
            [Layers.Top], ["Admissionregistration", "Autoscaling", "Cluster", "Rbac"],
            ["Apiextensions", "Devices", "Networking"], ["Core"], ["Pods", "Storage"], ["Apps"], ["Batch", "Warnings"],
            ["KindRules.cs", "KindWarnings.cs", "PodWarnings.cs"]),
    ];

    /// <param name="files">All of a project, or of several.</param>
    public static IEnumerable<RuleViolation> Check(IReadOnlyCollection<SourceFile> files) =>
        All.SelectMany(layers => Check([.. files.Where(layers.Contains)], layers));

    private static IEnumerable<RuleViolation> Check(SourceFile[] files, Layers layers)
    {
        ILookup<string, SourceFile> types = files
            .SelectMany(static file => file.TopLevelTypes.Select(type => (Name: SourceFile.TypeName(type), File: file)))
            .ToLookup(static type => type.Name, static type => type.File);
        HashSet<string> folders = [.. files.Select(layers.FolderOf).OfType<string>()];
        return files.SelectMany(file => Check(file, layers, types, folders));
    }

    private static IEnumerable<RuleViolation> Check(
        SourceFile file, Layers layers, ILookup<string, SourceFile> types, HashSet<string> folders)
    {
        string place = layers.EntryOf(file);
        if (!layers.IsListed(place))
        {
            return [file.ViolationAt("layer", 1, place, "a new folder or file needs a layer in LayerRules.cs")];
        }

        HashSet<string> members = [.. file.Root.DescendantNodes().Select(MemberName).OfType<string>()];
        return file.Root.DescendantNodes().OfType<NameSyntax>()
            .Where(name => Used(name) is { } used && !layers.MayUse(place, used))
            .Select(name => file.ViolationAt(
                "layer", file.LineOf(name), name.ToString(), "move the code down, or hand it in from above"));

        string? Used(NameSyntax name) => name switch
        {
            // Generated namespaces have no files here, and so no layer.
            QualifiedNameSyntax { Parent: not (QualifiedNameSyntax or BaseNamespaceDeclarationSyntax) }
                when layers.FolderIn(name.ToString()) is { } first => layers.IsListed(first) ? first : Find(first),
            IdentifierNameSyntax identifier when IsTypeOrNamespace(identifier, members) =>
                Find(identifier.Identifier.Text),
            _ => null,
        };

        // The types of enclosing folders need no using directive, so their uses are found by name.
        string? Find(string name) =>
            types[name].FirstOrDefault(other => Layers.Encloses(other, file)) is { } declaring
                ? layers.EntryOf(declaring)
                : folders.Contains(name) ? name : null;
    }

    /// <summary>
    /// <c>KeyValue.Copy(x)</c> names a type unless the file has a member <c>KeyValue</c>; <c>x.KeyValue</c> never does.
    /// </summary>
    private static bool IsTypeOrNamespace(IdentifierNameSyntax name, HashSet<string> members) => name.Parent switch
    {
        QualifiedNameSyntax qualified => qualified.Left == name,
        MemberAccessExpressionSyntax access => access.Expression == name && !members.Contains(name.Identifier.Text),
        _ => SyntaxFacts.IsInTypeOnlyContext(name),
    };

    private static string? MemberName(Microsoft.CodeAnalysis.SyntaxNode node) => node switch
    {
        PropertyDeclarationSyntax property => property.Identifier.Text,
        VariableDeclaratorSyntax field => field.Identifier.Text,
        ParameterSyntax parameter => parameter.Identifier.Text,
        _ => null,
    };
}
