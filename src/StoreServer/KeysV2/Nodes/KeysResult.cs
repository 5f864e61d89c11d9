using System.Diagnostics.CodeAnalysis;

namespace Keelson.StoreServer.KeysV2.Nodes;

/// <summary>The result of a request, or its error.</summary>
internal readonly record struct KeysResult(KeysEvent? Event, KeysError? Error)
{
    [MemberNotNullWhen(true, nameof(Event))]
    [MemberNotNullWhen(false, nameof(Error))]
    public bool IsOK => Error is null;

    public static implicit operator KeysResult(KeysEvent value) => new(value, null);

    public static implicit operator KeysResult(KeysError error) => new(null, error);
}
