using System.CommandLine;
using System.Net;
using System.Security.Cryptography;
using Keelson.Cli.Flags;
using Keelson.Cli.Help;
using Keelson.Client;
using Keelson.Controllers;
using Keelson.Controllers.Autoscalers;
using Keelson.Controllers.Balancers;
using Keelson.Controllers.Certificates;
using Keelson.Controllers.NodeLifecycle;
using Keelson.Hosting.Clients;
using Keelson.Hosting.Cloud;
using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Flags;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson controllers</c>: the controllers alone, at any API server.</summary>
internal static class ControllersCommand
{
    public static Option<bool> WithoutProvisioner() => Define.Flag<bool>(
        "--disable-provisioner", "Disable the local volume provisioner and its StorageClass, standard.")
        .Shared(FlagSharing.Masters);

    public static Command Create()
    {
        var options = new KubeconfigFlags(Components.Controllers);
        var evictions = new EvictionFlags();
        var signing = new SigningFlags();
        var roots = Define.Flag<string?>("--root-ca-file", "CA bundle with which pods verify the API server.");
        Option<IReadOnlyList<IPNetwork>?> range = ClusterCidrFlag.Create(
            "CIDR for pods, or one per IP family, comma-separated. If set, each node is assigned a podCIDR.");
        Option<BalancerAddresses?> pool = BalancerRangeFlag.Create("If not set, none are assigned.");
        Option<bool> withoutProvisioner = WithoutProvisioner();
        var command = new Command("controllers", "Run the controllers, with leader election")
        {
            roots,
            range,
            pool,
        };
        options.AddTo(command);
        command.AddFlags(HelpGroup.Controllers, CloudFlags.Config, withoutProvisioner);
        evictions.AddTo(command);
        AutoscalerFlags.AddTo(command);
        signing.AddTo(command);
        command.SetAction((flags, _) => ClusterRunner.RunAsync("Controllers", options, flags, async (session, stop) =>
        {
            string certificates = flags.GetValue(roots) is { } file ? await File.ReadAllTextAsync(file, stop) : "";
            var settings =
                new Settings(certificates, evictions.Read(flags), flags.GetValue(range), flags.GetValue(pool))
                {
                    HasProvisioner = !flags.GetValue(withoutProvisioner),
                    Autoscalers = AutoscalerFlags.Read(flags),
                    CloudConfig = flags.GetValue(CloudFlags.Config),
                };
            using RSA? tokenKey = signing.ReadTokenKey(flags);
            var keys = new Keys(signing.ReadSigners(flags), tokenKey, signing.ReadUnusedTokenTtl(flags));
            await session.LeadAsync(
                Elections.ControllersLease, client => term => WorkAsync(session, client, settings, keys, term), stop);
        }));
        return command;
    }

    /// <summary>Each leader term gets new caches: old ones may not yet show what other leaders have written.</summary>
    private static async Task WorkAsync(
        ClusterSession session, ApiClient client, Settings settings, Keys keys, CancellationToken term)
    {
        await using var informers = Components.CreateInformers(session.Client, session.Access.Time, session.Logger);
        await using LocalCloud? cloud = settings.CloudConfig is { } file ? new LocalCloud(file, session.Logger) : null;
        await using var controllers = new ControllerHost(new ControllerHostOptions
        {
            ClientOf = _ => client,
            Informers = informers,
            RootCertificates = settings.Certificates,
            Cloud = cloud,
            Autoscalers = settings.Autoscalers,
            Signers = keys.Signers,
            TokenKey = keys.OfTokens,
            UnusedTokenTtl = keys.UnusedTokenTtl,
            Evictions = settings.Evictions,
            ClusterCidr = settings.Ranges.Primary(),
            SecondaryClusterCidr = settings.Ranges.Secondary(),
            BalancerPool = settings.Pool,
            HasProvisioner = settings.HasProvisioner,
            Logger = session.Logger,
        });
        await controllers.RunAsync(term);
    }

    private sealed record Keys(SigningAuthorities Signers, RSA? OfTokens, TimeSpan UnusedTokenTtl);

    private sealed record Settings(
        string Certificates, EvictionLimits Evictions, IReadOnlyList<IPNetwork>? Ranges, BalancerAddresses? Pool)
    {
        public required bool HasProvisioner { get; init; }

        public required AutoscalerOptions Autoscalers { get; init; }

        public required string? CloudConfig { get; init; }
    }
}
