using System.Text;
using Keelson.Hosting.Local;
using Keelson.Machines.Status;

namespace Keelson.Machines.Support;

/// <summary>Asks any machine of a master's cluster for its <see cref="SupportPages"/>.</summary>
internal sealed class SupportRequests(MachineFacts facts, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly MachineLinks _links = new(facts.Directory, MachineRole.Master);

    /// <exception cref="IOException">The directory is not a master's.</exception>
    public static void RequireMaster(string directory, string command)
    {
        if (MachineDirectory.Read(directory) is { IsMaster: false } machine)
        {
            throw new IOException(
                $"`keelson {command}` runs on a master, and this is the {machine.Role.Noun()} {machine.Name}; "
                + "`journalctl -u keelson` shows its own log");
        }
    }

    /// <returns>The text, or why there is none.</returns>
    public async Task<(string? Text, QueryFailure? Error)> ReadAsync(string machine, string path)
    {
        (byte[]? page, QueryFailure? error) =
            await TimedQuery.RunAsync(Timeout, time, end => AskAsync(machine, path, end));
        return page is null
            ? (null, error ?? new("it runs a kubelet, or a release that does not send its log"))
            : (Encoding.UTF8.GetString(page), null);
    }

    public void Dispose() => _links.Dispose();

    /// <summary>A member's peer port comes first, because it works without a majority.</summary>
    private Task<byte[]?> AskAsync(string machine, string path, CancellationToken end)
    {
        if (machine == facts.OwnName)
        {
            return new SupportPages(facts.Directory, time).RespondAsync(path, end);
        }

        if (facts.Store?.Members.FirstOrDefault(each => each.Name == machine && each.Url.Length > 0) is { } member)
        {
            return _links.AskMemberAsync(member.Url, path, end);
        }

        if (facts.Servers.FirstOrDefault(each => facts.NameOf(each) == machine) is { } master)
        {
            return _links.AskMasterAsync(master.Address, path, end);
        }

        if (facts.Unknown is not null || facts.Servers.FirstOrDefault(static each => each.IsReady) is not { } server)
        {
            throw new IOException("it is no master or arbiter, and a node is reached only while an API server works");
        }

        string[] nodes = [.. from node in facts.Nodes where !node.IsSimulated select node.Name];
        return nodes.Contains(machine)
            ? _links.AskNodeAsync(server.Address, machine, path, end)
            : throw new IOException(
                "the cluster has no such machine, only "
                + Finding.List(facts.Machines.Select(static each => each.Name).Union(nodes)));
    }
}
