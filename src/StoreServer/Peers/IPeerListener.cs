using Keelson.Base.Identity;

namespace Keelson.StoreServer.Peers;

/// <summary>Accepts connections at a member's peer URLs until it is disposed.</summary>
internal interface IPeerListener : IAsyncDisposable
{
    /// <summary>Closes the connections of a member that is no longer welcome.</summary>
    void Disconnect(MemberId member);
}
