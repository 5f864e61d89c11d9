using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;
using Keelson.Machines.Status;

namespace Keelson.Tools.Setup;

/// <summary>Tries the ports between a machine that has just started and the rest of its cluster.</summary>
internal sealed class PortCheck(string directory, TimeProvider time)
{
    private const string Topic = "ports";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    public async Task<IReadOnlyList<Finding>> RunAsync() => MachineFile.Find(directory) switch
    {
        { IsMaster: true, PublicServer: { } server } master => [await CheckPublicAsync(master, server)],
        { Role: MachineRole.Node } => await CheckMastersAsync(),
        _ => [],
    };

    /// <summary>Silence proves nothing: many routers do not offer their public address to their own network.</summary>
    private async Task<Finding> CheckPublicAsync(MachineFile master, string server)
    {
        using var links = new MachineLinks(directory, MachineRole.Master);
        MachineResponse response =
            await MachineResponse.AskAsync(Timeout, time, end => links.AskMasterAsync(server, MachineReport.Path, end));
        return response.Report?.Name switch
        {
            null => Finding.Warn(
                Topic,
                $"this master does not reach itself at {server}: {response.Error}",
                $"forward TCP {master.Cluster.ApiPort} to {master.Address}, and open it. If that is done, only this "
                    + $"network may be left out: try `curl -k https://{server}/livez` from another"),
            var name when name == master.Name => Finding.Ok(Topic, $"{server} leads to this master"),
            var name => Finding.Warn(
                Topic,
                $"{server} leads to the master {name}",
                $"that is right for a load balancer; otherwise give this master its own {FlagNames.PublicAddress}"),
        };
    }

    private async Task<Finding[]> CheckMastersAsync()
    {
        IReadOnlyList<ServerFacts> servers = (await new MachineSurvey(directory, Timeout, time).RunAsync()).Servers;
        string[] reached = [.. from server in servers where server.Error is null select server.Address];
        return
        [
            .. reached.Length > 0 ? [Finding.Ok(Topic, $"this node reaches {Finding.List(reached)}")] : (Finding[])[],
            .. from server in servers
               where server.Error is not null
               select Finding.Warn(
                   Topic,
                   $"this node does not reach the master at {server.Address}: {server.Error}",
                   $"open that port, or give that master a {FlagNames.PublicAddress}. Until then the node depends on "
                       + "the other masters"),
        ];
    }
}
