using Keelson.Store.Mvcc;
using Keelson.Store.Requests;

namespace Keelson.StoreServer.Access;

/// <summary>A call that was authorized, or that needs no permission.</summary>
internal interface IPermittedCall
{
    /// <summary>What the call may read: see <see cref="AccessPermit"/>.</summary>
    long Permit { get; }

    /// <summary>
    /// The settings that must be unchanged for its writes, as a Settings request: a write that comes after a change of
    /// the users is not applied. Empty for none.
    /// </summary>
    ReadOnlyMemory<byte> Conditions { get; }

    /// <summary>
    /// The condition that the user may write all keys of the call's leases, since others may attach keys before it is
    /// applied. Empty without leases, and for users who may write everything.
    /// </summary>
    ReadOnlyMemory<byte> LeaseConditions { get; }

    /// <summary>The user's key permissions; null if unrestricted.</summary>
    KeyPermissions? Limits { get; }

    /// <summary>Whether this member has applied all that was acknowledged before the call.</summary>
    bool IsCurrent { get; }

    /// <summary>
    /// The request for the log, which is applied only if the users are unchanged since it was authorized. It may have
    /// conditions already: concatenated protobuf messages have the fields of both.
    /// </summary>
    /// <param name="kind">What the request is.</param>
    byte[] Condition(RequestKind kind, ReadOnlySpan<byte> request) =>
    [
        .. Conditions.Span,
        // A keep-alive deletes nothing, so it needs no lease conditions.
        .. kind != RequestKind.LeaseKeepAlive ? LeaseConditions.Span : default,
        .. kind == RequestKind.Conditional ? request : ConditionalRequest.Of(kind, request),
    ];
}
