using System.Net;
using Keelson.Network.Dns;
using Keelson.Rpc.Server;

namespace Keelson.NodeAgent.Network.Dns;

/// <summary>The machine's resolvers as their file names them now. Safe for parallel use.</summary>
internal sealed class ResolverFile(DnsServerOptions options)
{
    private readonly Lock _lock = new();
    private IPEndPoint[]? _resolvers;
    private long _readAt;

    public IPEndPoint[] Read()
    {
        lock (_lock)
        {
            if (_resolvers is not null && options.Time.GetElapsedTime(_readAt) < options.Limits.ResolverFileAge)
            {
                return _resolvers;
            }

            _readAt = options.Time.GetTimestamp();
            try
            {
                IPEndPoint[] named = ResolverList.Parse(File.ReadAllText(options.ResolverFile), options.Listen);
                return Take(named, "it lists no DNS server other than this one");
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                return Take([], exception.Message);
            }
        }
    }

    /// <summary>A file that is being written is empty or missing for a moment, so the last resolvers stay.</summary>
    private IPEndPoint[] Take(IPEndPoint[] named, string reasonIfNone)
    {
        if (named.Length == 0 && _resolvers is null)
        {
            options.Logger.NoResolvers(options.ResolverFile, reasonIfNone);
        }
        else if (named.Length > 0)
        {
            options.Logger.Recovered(nameof(DnsLogMessages.NoResolvers));
        }

        _resolvers = named.Length > 0 ? named : _resolvers ?? [];
        return _resolvers;
    }
}
