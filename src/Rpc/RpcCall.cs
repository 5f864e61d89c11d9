using System.Security.Cryptography.X509Certificates;

namespace Keelson.Rpc;

/// <summary>
/// What a handler knows of its caller. Valid until the handler's task completes, not longer: servers reuse it for the
/// next call.
/// </summary>
public abstract class RpcCall
{
    /// <summary>The full method name, e.g. <c>/etcdserverpb.KV/Range</c>.</summary>
    public abstract string Method { get; }

    /// <summary>The caller's address: <c>ip:port</c>, or <c>unix</c>.</summary>
    public abstract string Peer { get; }

    /// <summary>Set once the caller went away, its deadline passed or its input turned out to be damaged.</summary>
    public abstract CancellationToken CancellationToken { get; }

    /// <summary>What is left of the caller's deadline, never negative; null when it set none.</summary>
    public abstract TimeSpan? TimeLeft { get; }

    /// <summary>The certificate that the caller proved to own; null without mutual TLS.</summary>
    public virtual X509Certificate2? ClientCertificate => null;

    /// <summary>
    /// The common name of <see cref="ClientCertificate"/>, which is the caller's user in etcd; null without one.
    /// </summary>
    public virtual string? ClientName => null;

    /// <summary>
    /// Whether only the sending of the response follows the handler. False for a caller in the same process, whose own
    /// code continues.
    /// </summary>
    public virtual bool OnlyAnswers => false;

    /// <summary>The value of a metadata key (lower case, e.g. <c>token</c>), or null.</summary>
    public abstract string? GetMetadata(string key);

    /// <summary>The status that tells the caller why <see cref="CancellationToken"/> was set.</summary>
    public abstract RpcStatus CancellationStatus { get; }

    /// <summary>Ends a stream from the server's side: sets its token, and the caller is told this status.</summary>
    public abstract void Cancel(RpcStatus reason);

    /// <summary>
    /// Announces that a call with a single request may wait for other clients. Until then its request counts against
    /// the connection's flow control window, which slows down a client that sends faster than it is served.
    /// </summary>
    internal virtual void BeginWaiting()
    {
    }

    /// <summary>Gives back the memory of a unary call's request, to whose bytes nothing refers any more.</summary>
    internal virtual void ReleaseRequest()
    {
    }
}
