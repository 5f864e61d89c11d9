using Keelson.Base.Codec;

namespace Keelson.Store.Mvcc;

/// <summary>
/// A request that is applied only if certain settings still have the values that it was checked against
/// (docs/formats/batch.md).
/// </summary>
internal ref struct ConditionalRequest
{
    /// <summary>Conditions are written like settings: <see cref="SettingsApplier.Write"/>.</summary>
    private const int KindField = 2;
    private const int RequestField = 3;

    /// <summary>The kind of the request inside.</summary>
    public RequestKind Kind;

    public ReadOnlySpan<byte> Request;

    /// <summary>False if the message is malformed, and if the request inside is conditional itself.</summary>
    public static bool TryParse(ReadOnlySpan<byte> message, out ConditionalRequest conditional)
    {
        conditional = default;
        var reader = new ProtoReader(message);
        while (reader.Next())
        {
            switch (reader.Field)
            {
                case KindField:
                    conditional.Kind = (RequestKind)reader.ReadInt32();
                    break;
                case RequestField:
                    conditional.Request = reader.ReadBytes();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return !reader.Malformed && conditional.Kind is > 0 and < RequestKind.Conditional;
    }

    /// <summary>
    /// Adds the request to a message that has its conditions: a null value means that there is no such setting.
    /// </summary>
    public static void Write(ProtoBuffer message, RequestKind kind, ReadOnlySpan<byte> request)
    {
        message.UInt64(KindField, (ulong)kind);
        message.Message(RequestField, request);
    }

    /// <summary>The request without any conditions.</summary>
    public static byte[] Of(RequestKind kind, ReadOnlySpan<byte> request)
    {
        var message = new ProtoBuffer();
        Write(message, kind, request);
        byte[] encoded = message.Written.ToArray();
        message.Release();
        return encoded;
    }

    /// <summary>The kind of a request; for a conditional one, the kind of the request inside.</summary>
    public static RequestKind KindOf(RequestKind kind, ReadOnlySpan<byte> request) =>
        kind == RequestKind.Conditional && TryParse(request, out ConditionalRequest conditional)
            ? conditional.Kind
            : kind;
}
