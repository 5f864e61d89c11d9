using Keelson.Rpc;

namespace Keelson.StoreServer.Tests.Access;

/// <summary>A call of Ann, whose certificate says who she is.</summary>
internal sealed class AnnsCall : RpcCall
{
    /// <summary>Happens while somebody finds out who calls.</summary>
    public Action OnIdentify { get; set; } = static () => { };

    public override string Method => "";

    public override string Peer => "";

    public override string? ClientName
    {
        get
        {
            OnIdentify();
            return "ann";
        }
    }

    public override CancellationToken CancellationToken => CancellationToken.None;

    public override TimeSpan? TimeLeft => null;

    public override RpcStatus CancellationStatus => RpcStatus.Canceled;

    public override string? GetMetadata(string key) => null;

    public override void Cancel(RpcStatus reason) => throw new NotSupportedException("only streams are cancelled");
}
