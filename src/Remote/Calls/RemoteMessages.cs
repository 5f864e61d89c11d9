using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Store.Requests;

namespace Keelson.Remote.Calls;

/// <summary>What the messages on the wire have beyond those of the embedded store.</summary>
internal static class RemoteMessages
{
    private const int HeaderField = 1;
    private const int RevisionField = 3;

    /// <summary>A copy, because a call that was cancelled may still be sending its request.</summary>
    public static byte[] Finish(this ProtoBuffer request)
    {
        byte[] message = request.Written.ToArray();
        request.Release();
        return message;
    }

    public static Revision RevisionOf(ReadOnlySpan<byte> response) =>
        ResponseDecoder.Number(FieldOf(response, HeaderField), RevisionField);

    /// <summary>The first text or message with this number; empty if there is none.</summary>
    public static ReadOnlySpan<byte> FieldOf(ReadOnlySpan<byte> message, int field)
    {
        var found = new RepeatedMessages(message, field);
        return found.MoveNext() ? found.Current : [];
    }
}
