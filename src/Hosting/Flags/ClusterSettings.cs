using System.Net;
using Keelson.Base.Codec;

namespace Keelson.Hosting.Flags;

/// <summary>
/// The settings that all masters share. Tools read them from a data directory or a backup, where a later release may
/// have added flags, so they do not go through the program's parser.
/// </summary>
internal sealed record ClusterSettings(FlagSet Flags)
{
    public const int DefaultApiPort = 6443;
    public const int DefaultPeerPort = 2380;

    public static ClusterSettings Default { get; } = Parse([]);

    public int ApiPort => FindNumber(FlagNames.ApiPort) ?? DefaultApiPort;

    public int PeerPort => FindNumber(FlagNames.PeerPort) ?? DefaultPeerPort;

    /// <summary>The address that one of the masters holds for the API; null for none.</summary>
    public IPAddress? VirtualAddress =>
        Flags.Find(FlagNames.VirtualIP) is { } text ? IPText.Parse(IPText.Expand(text)) : null;

    /// <summary>The networks of pods and Services.</summary>
    public IPNetwork[] Ranges =>
    [
        .. ClusterRanges.Parse(Flags.Find(FlagNames.PodRanges) ?? ClusterRanges.DefaultPods),
        .. ClusterRanges.Parse(Flags.Find(FlagNames.ServiceRanges) ?? ClusterRanges.DefaultServices),
    ];

    public bool HasControllers => !Flags.IsOn(FlagNames.DisableControllers);

    public bool HasScheduler => !Flags.IsOn(FlagNames.DisableScheduler);

    public bool HasIngress => Flags.Find(FlagNames.Ingress) is not (null or "none") || Flags.IsOn(FlagNames.GatewayApi);

    /// <summary>The URLs of an external store; null if each master runs a store member.</summary>
    public string? StoreUrls => Flags.Find(FlagNames.StoreUrls);

    public string? StoreCAFile => Flags.Find(FlagNames.StoreCAFile);

    public string? StoreCertificateFile => Flags.Find(FlagNames.StoreCertificateFile);

    public string? StoreKeyFile => Flags.Find(FlagNames.StoreKeyFile);

    /// <summary>The user's EncryptionConfiguration; null for none.</summary>
    public string? EncryptionFile => Flags.Find(FlagNames.EncryptionFile);

    public static ClusterSettings Parse(IEnumerable<string> words) => new(FlagSet.Parse(words));

    /// <summary>HOST:PORT at which other machines reach the cluster, given the HOST:PORT of one master.</summary>
    public string ServerFor(string master) =>
        VirtualAddress is { } address ? $"{new IPEndPoint(address, new Uri($"https://{master}").Port)}" : master;

    private int? FindNumber(string name) => int.TryParse(Flags.Find(name), out int number) ? number : null;
}
