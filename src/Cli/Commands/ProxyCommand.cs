using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Hosting.Clients;
using Keelson.Hosting.Nodes;
using Keelson.NodeAgent.Network;
using Keelson.Objects.CoreV1;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson proxy</c>: the network alone, on a machine whose pods another agent runs.</summary>
internal static class ProxyCommand
{
    public static Command Create()
    {
        var options = new KubeconfigFlags(ComponentClients.Proxy);
        var network = new NetworkFlags(hasAll: false, hasPages: true);
        Option<string> name = Define.NodeName();
        Option<string> data =
            Define.Text("--root-dir", "/var/lib/keelson", "Directory for pod IP allocations, with --pod-network.")
                .AsPath(PathKind.Folder);
        Option<string> resolver =
            Define.Text("--resolv-conf", "", "Resolver file with the upstream DNS servers. Defaults to the host's.")
                .AsPath(PathKind.FileOrNone);
        var command = new Command("proxy", "Run the Service proxy, in place of kube-proxy")
        {
            name, data, resolver,
        };
        network.AddTo(command);
        options.AddTo(command);
        command.SetAction((flags, _) => ClusterRunner.RunAsync("Proxy", options, flags, async (session, stop) =>
        {
            string node = flags.GetRequiredValue(name);
            NetworkFeatures features = network.Read(flags);
            ApiClient reader = await MachineNetwork.RequireReaderAsync(
                features, session.Client, () => options.Connect(session.Access with { ActsAs = MachineNetwork.User }));
            await using SharedInformers informers =
                ComponentClients.CreateInformers(reader, session.Access.Time, session.Logger);
            var machine = new NodeNetworkOptions
            {
                NodeName = node,
                Informers = informers,
                Services = session.Informers.For<Service>(),
                OwnPods = features.PodNetwork == NetworkFeatures.NoPodNetwork ? null : session.PodsOf(node),
                DataDirectory = flags.GetRequiredValue(data),
                ResolverFile = MachineNetwork.FindResolverFile(flags.GetRequiredValue(resolver)),
                Logger = session.Logger,
            };
            await using NodeNetwork running = await MachineNetwork.StartAsync(machine, features, session.Client);
            session.Informers.Start();
            informers.Start();
            await Task.Delay(Timeout.InfiniteTimeSpan, stop);
        }));
        return command;
    }
}
