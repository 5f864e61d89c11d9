using Keelson.Hosting.Local;
using Keelson.NodeAgent.Logging;
using Keelson.NodeAgent.Network.Balancers;
using Keelson.NodeAgent.Network.Dns;
using Keelson.NodeAgent.Network.Proxy;
using Keelson.NodeAgent.Network.Routes;

namespace Keelson.Hosting.Nodes;

/// <summary>The messages of a node's log that <c>keelson status</c> shows.</summary>
internal static class NodeTroubles
{
    private const string Retried = "correct that; the node tries again by itself";
    private const string NeedsRestart = "correct that, and restart this machine's service";

    /// <summary>The troubles of the agent and its network, which a master may have too.</summary>
    public static IReadOnlyDictionary<string, TroubleKind> OfAgent { get; } = new Dictionary<string, TroubleKind>
    {
        [nameof(PodNetworkLogMessages.PodNetworkIncomplete)] = new("pod network", Retried),
        [nameof(ServiceLogMessages.RulesNotWritten)] = new("services", Retried),
        [nameof(ServiceLogMessages.RulesNotChecked)] = new("services", Retried),
        [nameof(ServiceLogMessages.PortNotOpened)] = new("services", "free the port"),
        [nameof(ServiceLogMessages.ProxyFailed)] = new("services", "the log has the details; please report them"),
        [nameof(ServiceLogMessages.FirewallNotOpened)] = new("firewall", Retried),
        [nameof(ServiceLogMessages.NoNameServer)] = new("DNS", NeedsRestart),
        [nameof(DnsLogMessages.NoResolvers)] = new("DNS", "correct the file, or name another with --resolv-conf"),
        [nameof(BalancerLogMessages.AddressesNotAnnounced)] = new("balancers", Retried),
        [nameof(NodeLogMessages.SandboxFailed)] = new("pods", Retried)
        {
            HasSubject = false,
            Patience = TimeSpan.FromSeconds(5),
            SilenceMax = TimeSpan.FromMinutes(3),
        },
        [nameof(NodeLogMessages.ManifestUnreadable)] = new("static pods", Retried),
        [nameof(NodeLogMessages.ImageCleanupFailed)] = new("images", Retried),
        [nameof(NodeLogMessages.CredentialProviderFailed)] = new("images", "correct that; the next pull runs it again"),
        [nameof(NodeLogMessages.EvictionFailed)] = new("eviction", Retried),
        [nameof(NodeLogMessages.ReservationsNotEnforced)] = new("reservations", Retried),
        [nameof(NodeLogMessages.RotationFailed)] = new("logs", Retried),
        [nameof(NodeLogMessages.DirectoryNotRemoved)] = new("volumes", Retried),
        [nameof(NodeLogMessages.ReleasedNotTended)] = new("volumes", Retried),
        [nameof(NodeLogMessages.UnstageFailed)] = new("volumes", Retried),
        [nameof(NodeLogMessages.PluginFailed)] = new("plugins", "correct that, or delete a former plugin's socket"),
    };

    /// <summary>The troubles of the process of a node that is no master.</summary>
    public static IReadOnlyDictionary<string, TroubleKind> OfHost { get; } = new Dictionary<string, TroubleKind>
    {
        ["LoopFailed"] = CrashingLoop,
        [nameof(NodeLogMessages.ObjectsNotStored)] = new("offline", Retried) { HasSubject = false },
        [nameof(NodeLogMessages.CertificateNotRenewed)] = new("certificates", Retried) { HasSubject = false },
        [nameof(NodeLogMessages.AuthoritiesNotTaken)] =
            new("certificates", Retried) { HasSubject = false, Patience = TimeSpan.FromSeconds(30) },
    };

    /// <summary>Work that <see cref="Rpc.Server.ServerLoops"/> has to start again and again.</summary>
    public static TroubleKind CrashingLoop => new("background", "correct that if you can; otherwise report the log")
    {
        Patience = TimeSpan.FromSeconds(30),
        SilenceMax = TimeSpan.FromMinutes(2),
    };
}
