using Keelson.Base.Identity;

namespace Keelson.StoreServer.Peers;

/// <summary>The other side rejected the connection, or is not the expected member.</summary>
internal sealed class PeerRefusedException(HelloResponse response)
    : Exception(Describe(response))
{
    public HelloResponse Response { get; } = response;

    private static string Describe(HelloResponse response) => response switch
    {
        { Version: PeerFrameLayout.RetiredVersion } => $"member {response.Member} {OldestRelease.Refusal}",
        { Refusal: PeerRefusal.Version } =>
            $"member {response.Member} has version {response.Version} of the protocol between members, and this one "
            + $"has {PeerFrameLayout.ProtocolVersion}: replace the older program",
        _ => $"refused ({response.Refusal}) by member {response.Member} of cluster {response.Cluster}",
    };
}
