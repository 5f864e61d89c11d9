namespace Keelson.Rpc.Server;

/// <summary>A feature of the connections that this server decrypts, and of no others.</summary>
public interface ISecuredConnectionFeature
{
    /// <inheritdoc cref="RpcCall.ClientName"/>
    string? ClientName { get; }
}
