namespace Keelson.Hosting.Local;

/// <summary>Asks one master for a path; null if it does not know the path.</summary>
internal delegate Task<byte[]?> MasterQuery(string path, CancellationToken cancellation);

/// <summary>The ways by which a machine can ask its masters, as far as its files know them.</summary>
internal static class MasterQueries
{
    /// <summary>For masters and arbiters, at the other members' peer ports.</summary>
    public static IEnumerable<MasterQuery> OfMembers(string directory, MachineLinks links) =>
        OwnFiles.ListPeerUrls(directory).Shuffle()
            .Select(url => (MasterQuery)((path, end) => links.AskMemberAsync(url, path, end)));

    /// <summary>
    /// For masters and nodes. The order is random, so that nodes spread over the masters. But a node in another network
    /// begins with the addresses that are known to work there.
    /// </summary>
    /// <param name="further">More API servers, as HOST:PORT.</param>
    public static IEnumerable<MasterQuery> OfServers(string directory, MachineLinks links, IEnumerable<string> further)
    {
        IEnumerable<string> all =
            further.Union(HintFile.Masters.Read(directory)).Union(MachineFile.Find(directory)?.Servers ?? []);
        return HintFile.Detour.Read(directory).Shuffle().Union(all.Shuffle())
            .Select(server => (MasterQuery)((path, end) => links.AskMasterAsync(server, path, end)));
    }
}
