using System.Diagnostics.CodeAnalysis;

namespace Keelson.EtcdServer.KeysV2.Nodes;

/// <summary>The result of a request, or its error.</summary>
internal readonly record struct V2Result(V2Event? Event, V2Error? Error)
{
    [MemberNotNullWhen(true, nameof(Event))]
    [MemberNotNullWhen(false, nameof(Error))]
    public bool IsOK => Error is null;

    public static implicit operator V2Result(V2Event value) => new(value, null);

    public static implicit operator V2Result(V2Error error) => new(null, error);
}
