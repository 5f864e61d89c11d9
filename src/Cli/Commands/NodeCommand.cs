using System.CommandLine;
using Keelson.Cli.ControlPlane;
using Keelson.Cli.Machines;
using Keelson.Cli.Tools;
using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson node</c>: this machine as a node of any API server.</summary>
internal static class NodeCommand
{
    public static Command Create()
    {
        var options = new ClusterOptions(OwnPrograms.NodeAgent);
        var server = new NodeServerFlags();
        var pods = new NodePodFlags(isServer: static _ => true, takesOver: true);
        var network = new NetworkFlags(hasAll: true, hasPages: true);
        Option<string> runtime = RuntimeEndpoint(ContainerRuntimes.DefaultSockets[0]);
        Option<string> name = RoleOptions.NodeName();
        var address = new Option<string?>("--node-ip") { Description = "The address by which other nodes reach it." };
        Option<string> data = RoleOptions.Text(
            "--root-dir", "./node-data", "The directory for files of pods, such as their volumes.");
        var command = new Command("node", "This machine as a node: runs the pods that are bound to it.")
        {
            runtime, name, address, data, CloudFlags.Provider, CloudFlags.ProviderId,
        };
        var access = new NodeAccessFlags(name, data);
        access.AddTo(command);
        server.AddTo(command);
        pods.AddTo(command);
        network.AddTo(command);
        options.AddTo(command);
        command.SetAction(async (flags, _) =>
        {
            await using var monitor =
                AddressMonitor.Start(flags.GetRequiredValue(data), flags.GetValue(address) is null);
            return await ClusterRunner.RunAsync(
                "Node",
                options,
                flags,
                (session, stop) => RunAsync(flags, session, stop),
                (client, stop) => access.PrepareAsync(flags, client, stop));
        });
        return command;

        async Task RunAsync(ParseResult flags, ClusterSession session, CancellationToken stop)
        {
            ApiClient AsNetwork() => options.Connect(session.Access with { ActsAs = MachineNetwork.User });
            string node = flags.GetRequiredValue(name);
            await pods.CheckRuntimeAsync(flags, flags.GetRequiredValue(runtime), flags.GetRequiredValue(data), stop);
            (NetworkChoices choices, ApiClient reader) =
                await MachineNetwork.FindReaderAsync(network.Read(flags), session, AsNetwork);
            await using var ofNetwork = OwnPrograms.CreateCaches(reader, session.Logger);
            await using MachineNode running = await MachineNode.StartAsync(
                pods.Read(flags, new MachineNodeOptions(node, flags.GetRequiredValue(runtime))
                {
                    Pods = PodsOf(session, node),
                    Services = session.Informers.For<Service>(),
                    Network = choices,
                    Informers = ofNetwork,
                    Address = flags.GetValue(address),
                    Cloud = CloudFlags.ReadMembership(flags, flags.GetValue(address)),
                    DataDirectory = flags.GetRequiredValue(data),
                    Server = own => server.Read(flags, node, own),
                }),
                session.Client,
                session.Logger);
            ContainerRuntimes.Record(flags.GetRequiredValue(runtime), flags.GetRequiredValue(data));
            session.Informers.Start();
            ofNetwork.Start();
            await Console.Out.WriteLineAsync($"node {node} is registered");
            await RunUntilDepartureAsync(
                token => access.KeepAsync(flags, session, reader, token),
                token => running.EndAtDepartureAsync(session.Client, node, token),
                flags.GetRequiredValue(data),
                stop);
        }
    }

    /// <summary>Returns only when the node has left its cluster.</summary>
    private static async Task RunUntilDepartureAsync(
        Func<CancellationToken, Task> keep,
        Func<CancellationToken, Task> depart,
        string directory,
        CancellationToken stop)
    {
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(stop);
        Task[] both = [keep(linked.Token), depart(linked.Token)];
        Task first = await Task.WhenAny(both);
        await linked.CancelAsync();
        await Task.WhenAll(both).ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        await first;
        if (MachineFile.Find(directory) is { IsMaster: false })
        {
            MachineDirectory.Forget(directory);
        }

        await Console.Out.WriteLineAsync("this node has left its cluster");
    }

    /// <summary>A node may not read the pods of others.</summary>
    public static SharedInformer<Pod> PodsOf(ClusterSession session, string node) =>
        session.Informers.For<Pod>("", new ListOptions { FieldSelector = $"spec.nodeName={node}" });

    public static Option<string> RuntimeEndpoint(string initial) => RoleOptions.Text(
        "--container-runtime-endpoint",
        initial,
        "The socket of a container runtime that speaks CRI, such as containerd.");
}
