using Keelson.Rpc.Server;
using Keelson.Store.Host.Disk;
using Keelson.Store.Mvcc;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Peers;
using Microsoft.AspNetCore.Http;

namespace Keelson.StoreServer.Serving;

/// <summary>
/// What a program adds to a member. The <c>keelson</c> program adds etcd's further interfaces, which a replica inside
/// another program does not carry. The node calls these methods in the order in which they stand here.
/// </summary>
internal interface INodeExtension : IDisposable
{
    /// <summary>May fill the directory and complete the options, before the member decides who it is.</summary>
    Task<StoreServerOptions> PrepareAsync(
        IOwnedDisk disk, string directory, StoreServerOptions options, PeerTls tls, CancellationToken stopping);

    /// <summary>Called for each published state, on the apply loop, also before <see cref="Serve"/>.</summary>
    void Follow(StoreState state);

    /// <summary>The member has joined its cluster, and is about to listen for clients.</summary>
    void Serve(ServedStore store, ClientCalls calls, ReadGates gates);

    /// <summary>Responds to an HTTP request on a client URL; null if the path is not this extension's.</summary>
    Task? TryHandle(HttpContext context);

    /// <summary>Runs until the node stops.</summary>
    Task RunAsync(ServerLoops loops);

    /// <summary>The member stops in order. It serves no client any more, and its store is still open.</summary>
    void Finish();
}
