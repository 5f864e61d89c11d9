using System.Security.Cryptography.X509Certificates;
using Keelson.Base.Codec;
using Keelson.Rpc;
using Keelson.Store.Mvcc;

namespace Keelson.StoreServer.Access;

/// <summary>A call together with the permissions granted to its caller.</summary>
internal sealed class AuthorizedCall(RpcCall call) : RpcCall, IPermittedCall
{
    public long Permit { get; private set; }

    public ReadOnlyMemory<byte> Conditions { get; private set; }

    public ReadOnlyMemory<byte> LeaseConditions { get; private set; }

    public KeyPermissions? Limits { get; private set; }

    public bool IsCurrent { get; private set; }

    public override string Method => call.Method;

    public override string Peer => call.Peer;

    public override bool OnlyAnswers => call.OnlyAnswers;

    public override CancellationToken CancellationToken => call.CancellationToken;

    public override TimeSpan? TimeLeft => call.TimeLeft;

    public override X509Certificate2? ClientCertificate => call.ClientCertificate;

    public override string? ClientName => call.ClientName;

    public override RpcStatus CancellationStatus => call.CancellationStatus;

    /// <summary>
    /// The underlying call, which identifies the caller; a stream's messages are authorized one by one.
    /// </summary>
    public RpcCall Caller => call;

    public override string? GetMetadata(string key) => call.GetMetadata(key);

    public override void Cancel(RpcStatus reason) => call.Cancel(reason);

    internal override void BeginWaiting() => call.BeginWaiting();

    internal override void ReleaseRequest() => call.ReleaseRequest();

    /// <summary>Records that this state of the users authorized the call.</summary>
    public void Allow(AccessState state, bool isCurrent)
    {
        Permit = state.Permit;
        IsCurrent = isCurrent;
        Limits = null;
        LeaseConditions = default;
        var condition = new ProtoBuffer();
        SettingsApplier.Write(condition, AuthSettings.Revision, state.StoredRevision);
        Conditions = condition.Written.ToArray();
        condition.Release();
    }

    /// <summary>Records the limits of the user for whom the call was authorized.</summary>
    /// <param name="limits">The user's key permissions; null if unrestricted.</param>
    /// <param name="leases">The leases that the authorization checked.</param>
    public void Limit(KeyPermissions? limits, LeaseKeys leases)
    {
        Limits = limits;
        LeaseConditions = limits is null ? default : leases.ToConditions(limits.Writable);
    }
}
