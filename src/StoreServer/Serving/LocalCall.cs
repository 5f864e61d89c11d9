using System.Security.Cryptography.X509Certificates;
using Keelson.Rpc;
using Keelson.Store.Requests;
using Keelson.StoreServer.Access;

namespace Keelson.StoreServer.Serving;

/// <summary>A call from this process: for itself, or for the caller of another call.</summary>
internal sealed class LocalCall(string method, CancellationToken cancellation, RpcCall? caller = null)
    : RpcCall, IPermittedCall
{
    /// <summary>For requests that the server itself starts.</summary>
    public static LocalCall OfServer { get; } = new("", CancellationToken.None);

    public bool IsForClient => caller is not null;

    public override string Method => method;

    public override string Peer => caller?.Peer ?? "local";

    public override CancellationToken CancellationToken => cancellation;

    public override TimeSpan? TimeLeft => null;

    public override X509Certificate2? ClientCertificate => caller?.ClientCertificate;

    public override string? ClientName => caller?.ClientName;

    public override RpcStatus CancellationStatus => RpcStatus.Canceled;

    /// <summary>The server's own calls need no user, since this process owns the data.</summary>
    public long Permit => caller is null ? AccessPermit.Owner : AccessPermit.None;

    public ReadOnlyMemory<byte> Conditions => default;

    public ReadOnlyMemory<byte> LeaseConditions => default;

    public KeyPermissions? Limits => null;

    public bool IsCurrent => false;

    public override string? GetMetadata(string key) => caller?.GetMetadata(key);

    /// <summary>Only streams are cancelled by the server, and a local call is never one.</summary>
    public override void Cancel(RpcStatus reason) => throw new NotSupportedException();
}
