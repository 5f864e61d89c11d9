namespace Keelson.Rpc.Server;

/// <summary>Decides whether a call may reach its handler. Any thread.</summary>
public interface ICallGate
{
    /// <summary>Checks a call; a status other than success refuses it.</summary>
    RpcStatus Enter(RpcRoute route, RpcCall call);

    /// <summary>Called when an admitted stream has ended. Its call must not be used any more.</summary>
    void Leave(RpcCall call);
}
