using System.Net;
using Keelson.Base.Codec;
using Keelson.Hosting.Local;

namespace Keelson.Hosting.Nodes;

/// <summary>What a node asks the masters about its network at a start, and keeps for a start without them.</summary>
/// <param name="Reader">Who may read the network's objects.</param>
/// <param name="NameServer">Where the node serves DNS; null if it does not.</param>
internal sealed record KnownNetwork(NetworkReader Reader, IPAddress? NameServer)
{
    /// <summary>Null if the node has never reached a master.</summary>
    public static KnownNetwork? Find(string directory) =>
        HintFile.Network.Read(directory) is [var reader, var address] && Enum.TryParse(reader, out NetworkReader known)
            ? new(known, IPText.TryParse(address, out IPAddress? parsed) ? parsed : null)
            : null;

    /// <summary>The wanted features that the node has provided before.</summary>
    public NetworkFeatures Limit(NetworkFeatures wanted) => Reader == NetworkReader.Nobody
        ? new NetworkFeatures { ClusterDns = wanted.ClusterDns, ClusterDomain = wanted.ClusterDomain }
        : wanted with { HasDns = wanted.HasDns && NameServer is not null, NameServer = NameServer };

    public void Save(string directory, Action<string> warn) =>
        HintFile.Network.TryWrite(directory, [$"{Reader}", $"{NameServer}"], warn);
}

internal enum NetworkReader
{
    Nobody,

    /// <summary>The node with its own credentials.</summary>
    Node,

    /// <summary>The node, acting as <see cref="MachineNetwork.User"/>.</summary>
    NetworkUser,
}
