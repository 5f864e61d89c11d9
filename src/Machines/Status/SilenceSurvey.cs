using System.Net;
using Keelson.Base.Codec;
using Keelson.Hosting.Local;
using Keelson.Machines.Checks;
using Keelson.NodeAgent.Checks;

namespace Keelson.Machines.Status;

/// <summary>Connects to the machines that have given no report, to find out why.</summary>
internal static class SilenceSurvey
{
    private const int MachinesMax = 32;

    public static Task<SilentMachine[]> RunAsync(MachineFacts facts, TimeProvider time)
    {
        IEnumerable<(string Name, IPEndPoint? Port)> masters =
            from server in facts.Servers
            where server is { Error: not null, IsStranger: false }
            select (facts.NameOf(server), IPText.TryParseEndPoint(server.Address, out IPEndPoint? port) ? port : null);
        IEnumerable<(string Name, IPEndPoint? Port)> nodes =
            from machine in facts.Machines
            where machine is { Role: MachineRole.Node, Report: null, IsKubelet: false, Response.IsUnsupported: false }
            join node in facts.Nodes on machine.Name equals node.Name
            where node.Port > 0 && (node.Error is null || node.IsSilent)
            select (node.Name, node.DirectAddress is { } address ? new IPEndPoint(address, node.Port) : null);
        return Task.WhenAll(
            masters.Concat(nodes).Where(static each => each.Port is not null).Take(MachinesMax)
                .Select(each => SilentMachine.ExamineAsync(each.Name, each.Port!, time)));
    }

    public static async Task<SharedAddress[]> FindSharedAddressesAsync(MachineFacts facts, TimeProvider time)
    {
        IEnumerable<(string Name, IPAddress? Address)> silent =
            from machine in facts.Machines
            where machine is { Report: null, IsKubelet: false }
            join node in facts.Nodes on machine.Name equals node.Name
            select (node.Name, IPText.TryParse(node.Address, out IPAddress? address) ? address : null);
        SharedAddress[] all = await Task.WhenAll(
            silent.Where(static each => each.Address is not null).Take(MachinesMax).Select(async each =>
                new SharedAddress(each.Name, each.Address!, await AddressProbe.FindHoldersAsync(each.Address!, time))));
        return Array.FindAll(all, static each => each.Holders.Count > 1);
    }
}
