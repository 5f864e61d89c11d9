using System.Net;
using Keelson.Network;
using Keelson.Network.Routes;
using Keelson.Rpc.Certificates;

namespace Keelson.NodeAgent.Network.Routes;

/// <summary>
/// Makes the <see cref="VxlanReport"/> from the probes of <see cref="PathMtus"/>. It does not count the datagrams that
/// the node drops, because any stranger can send those.
/// </summary>
internal sealed class VxlanPaths(PodNetworkOptions options)
{
    /// <summary>Longer than the pause between two probes of a silent path.</summary>
    private static readonly TimeSpan AnswerLifetime = TimeSpan.FromSeconds(30);

    private Dictionary<IPAddress, FarNode> _byTarget = [];
    private Dictionary<IPAddress, DateTimeOffset> _answeredAt = [];

    /// <summary>Empty if there is no file; null before the first <see cref="Save"/>.</summary>
    private string? _saved;

    /// <param name="paths">For each path, the address that is probed, and the family of its datagrams.</param>
    public void Follow(IReadOnlyList<(IPAddress Target, IPFamily Outer, MtuSearch Search)> paths)
    {
        ILookup<IPAddress, RoutedNode> owners = (paths.Count == 0 ? [] : options.Nodes.Lister.List())
            .Select(RoutedNode.Of).OfType<RoutedNode>()
            .SelectMany(static node => node.Ranges, static (node, range) => (range.BaseAddress, Node: node))
            .ToLookup(static each => each.BaseAddress, static each => each.Node);
        _byTarget = [];
        foreach ((IPAddress target, IPFamily outer, MtuSearch search) in paths)
        {
            RoutedNode? node = owners[target].FirstOrDefault();
            _byTarget[target] = new FarNode(node?.Name, node?.AddressOf(outer), search);
        }

        _answeredAt = _byTarget.Values.Select(static peer => peer.Address).OfType<IPAddress>().Distinct()
            .ToDictionary(static address => address, _answeredAt.GetValueOrDefault);
    }

    /// <summary>The own address of the node behind a path that misses replies; null for any other path.</summary>
    public IPAddress? FindDoubtful(IPAddress target) =>
        _byTarget.GetValueOrDefault(target) is { Search.MissesReplies: true } peer ? peer.Address : null;

    public void NoteReply(IPAddress from, DateTimeOffset now)
    {
        if (_answeredAt.ContainsKey(from))
        {
            _answeredAt[from] = now;
        }
    }

    /// <summary>Writes the report if it has changed. A node without VXLAN paths has none.</summary>
    public void Save(DateTimeOffset now)
    {
        FarNode[] silent = [.. _byTarget.Values.Where(static peer => peer.Search.IsSilent == true)];
        string text = _byTarget.Count == 0 ? "" : new VxlanReport(
            _byTarget.Values.Any(static peer => peer.Search.IsSilent is null),
            NamesOf(silent),
            NamesOf(silent.Where(peer => peer.Address is { } own && now - _answeredAt[own] < AnswerLifetime))).ToJson();
        if (text == _saved)
        {
            return;
        }

        if (text.Length > 0)
        {
            PrivateFiles.Write(VxlanReport.PathIn(options.DataDirectory), text);
        }
        else
        {
            DeleteReport();
        }

        _saved = text;
    }

    public void DeleteReport()
    {
        if (VxlanReport.PathIn(options.DataDirectory) is var path && File.Exists(path))
        {
            File.Delete(path);
        }
    }

    private static string[] NamesOf(IEnumerable<FarNode> peers) =>
    [
        .. peers.Select(static peer => peer.Name).OfType<string>().Distinct().Order(StringComparer.Ordinal)
            .Take(VxlanReport.NamesMax),
    ];

    /// <param name="Name">Null while the node is not known, as after a start without an API server.</param>
    private sealed record FarNode(string? Name, IPAddress? Address, MtuSearch Search);
}
