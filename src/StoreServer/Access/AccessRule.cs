using Keelson.Rpc;

namespace Keelson.StoreServer.Access;

/// <summary>The permission that a call needs while authentication is enabled.</summary>
internal sealed record AccessRule
{
    /// <summary>Anybody may make the call.</summary>
    public static AccessRule Anybody { get; } = new();

    /// <summary>The handler makes other calls on its caller's behalf, and each of them is authorized.</summary>
    public static AccessRule Delegated { get; } = new();

    /// <summary>Authorizes a request; null if no check is needed.</summary>
    public RequestCheck? Check { get; init; }

    /// <summary>Whether each message of a stream is authorized, instead of the stream as a whole.</summary>
    public bool IsForMessages { get; init; }

    /// <summary>Whether a request is linearizable. If so, it must be authorized against up-to-date users too.</summary>
    public RequestTest IsCurrent { get; init; } = static _ => false;

    /// <summary>
    /// Whether a member serves the request without a leader. If so, it also denies it without asking the others.
    /// </summary>
    public RequestTest IsLocal { get; init; } = static _ => false;

    public delegate RpcStatus RequestCheck(AccessChecker access, ReadOnlySpan<byte> request);

    public delegate bool RequestTest(ReadOnlySpan<byte> request);
}
