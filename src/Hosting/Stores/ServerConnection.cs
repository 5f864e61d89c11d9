using Keelson.Etcd.Client;

namespace Keelson.Hosting.Stores;

/// <summary>A connection to a server, with the user's token in every call.</summary>
internal sealed class ServerConnection(EtcdChannel channel, EtcdCallOptions options) : IDisposable
{
    public EtcdChannel Channel => channel;

    public EtcdCallOptions Options => options;

    public EtcdClient Client { get; } = new(channel, options);

    public void Dispose() => channel.Dispose();
}
