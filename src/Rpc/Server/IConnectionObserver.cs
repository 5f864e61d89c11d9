namespace Keelson.Rpc.Server;

/// <summary>Notified when connections cannot be accepted or kept. Must be quick and never throw.</summary>
public interface IConnectionObserver
{
    /// <summary>The connection limit is reached: new connections wait until one is closed.</summary>
    void Full(int max);

    /// <summary>
    /// Accepting a connection failed, for example without a free file descriptor. It is retried with growing delays.
    /// </summary>
    void AcceptFailed(Exception exception);

    /// <summary>A client that does not read loses its connection, because others need the memory.</summary>
    void Stuck(string client)
    {
    }

    /// <summary>A TLS handshake failed, for example because the client's certificate is not trusted.</summary>
    void Rejected(string client, string reason)
    {
    }
}
