using System.Net;
using System.Security.Cryptography;
using Keelson.Controllers;
using Keelson.Controllers.Balancers;
using Keelson.Hosting.Clients;
using Keelson.Hosting.ControlPlane;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson controllers</c>: the controllers alone, at any API server.</summary>
internal static class ControllersCommand
{
    public static Option<bool> WithoutProvisioner() => Define.Flag<bool>(
        "--disable-provisioner", "Disable the local volume provisioner and its StorageClass, standard.")
        .Shared(FlagSharing.Masters);

    public static Command Create()
    {
        var options = new KubeconfigFlags(ComponentClients.Controllers);
        var evictions = new EvictionFlags();
        var signing = new SigningFlags();
        var roots = Define.File("--root-ca-file", "CA bundle with which pods verify the API server.");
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
            using AsymmetricAlgorithm? tokenKey = signing.ReadTokenKey(flags);
            var controllers = new ControllerHostOptions
            {
                ClientOf = _ => session.Client,
                Informers = session.Informers,
                RootCertificates = flags.GetValue(roots) is { } file ? await File.ReadAllTextAsync(file, stop) : "",
                Autoscalers = AutoscalerFlags.Read(flags),
                Signers = signing.ReadSigners(flags),
                TokenKey = tokenKey,
                UnusedTokenTtl = signing.ReadUnusedTokenTtl(flags),
                Evictions = evictions.Read(flags),
                ClusterCidr = flags.GetValue(range).Primary(),
                SecondaryClusterCidr = flags.GetValue(range).Secondary(),
                BalancerPool = flags.GetValue(pool),
                HasProvisioner = !flags.GetValue(withoutProvisioner),
                Logger = session.Logger,
            };
            var cloud = CloudFlags.ReadSource(flags);
            Task LeadAsync(CancellationToken end) => session.LeadAsync(
                Elections.ControllersLease,
                leader => term => ControllerTerm.RunAsync(controllers with { ClientOf = _ => leader }, cloud, term),
                end);
            await VersionGuard.RunAsync(session, LeadAsync, stop);
        }));
        return command;
    }
}
