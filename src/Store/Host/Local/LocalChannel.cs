using System.Buffers.Binary;
using System.Text;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Store.Requests;

namespace Keelson.Store.Host.Local;

/// <summary>
/// Messages on one connection, for both of its ends (docs/formats/local-access.md). One read and one write may overlap.
/// </summary>
internal sealed class LocalChannel(Stream stream) : IDisposable
{
    private const int HeadBytes = 1 + sizeof(uint);
    private const int StepBytes = 64 << 10;

    private const int HeaderField = 1;
    private const int RevisionField = 3;
    private const int ErrorField = 1;
    private const int TextField = 2;

    private readonly byte[] _received = new byte[HeadBytes];

    public static Revision RevisionOf(ReadOnlySpan<byte> response) =>
        ResponseDecoder.Number(FieldOf(response, HeaderField), RevisionField);

    public static StoreException ReadRefusal(ReadOnlySpan<byte> message) => new(
        Encoding.UTF8.GetString(FieldOf(message, TextField)), (StoreError)ResponseDecoder.Number(message, ErrorField));

    /// <summary>The first text or message with this number; empty if there is none.</summary>
    public static ReadOnlySpan<byte> FieldOf(ReadOnlySpan<byte> message, int field)
    {
        var found = new RepeatedMessages(message, field);
        return found.MoveNext() ? found.Current : [];
    }

    /// <param name="body">Grows with what arrives, not with what is announced, and may give up above a size.</param>
    /// <exception cref="IOException">The connection broke within the message.</exception>
    public async ValueTask<LocalMessage> ReadAsync(ProtoBuffer body, CancellationToken cancellation)
    {
        if (await stream.ReadAtLeastAsync(_received, HeadBytes, throwOnEndOfStream: false, cancellation) < HeadBytes)
        {
            return LocalMessage.None;
        }

        for (long left = BinaryPrimitives.ReadUInt32LittleEndian(_received.AsSpan(1)); left > 0;)
        {
            int step = (int)Math.Min(left, StepBytes);
            await stream.ReadExactlyAsync(body.GetMemory(step)[..step], cancellation);
            body.Advance(step);
            left -= step;
        }

        return (LocalMessage)_received[0];
    }

    /// <summary>Completes when the other side closes the connection or sends anything.</summary>
    public async Task WaitForEndAsync(CancellationToken cancellation) =>
        _ = await stream.ReadAsync(_received, cancellation);

    public ValueTask WriteAsync(LocalMessage kind, ReadOnlyMemory<byte> body, CancellationToken cancellation) =>
        WriteAsync(kind, header: null, body, cancellation);

    /// <summary>Sends the fields of one of etcd's responses, after a ResponseHeader.</summary>
    public ValueTask RespondAsync(Revision revision, ReadOnlyMemory<byte> fields, CancellationToken cancellation) =>
        WriteAsync(LocalMessage.Response, revision, fields, cancellation);

    public async ValueTask RefuseAsync(StoreError error, string text, CancellationToken cancellation)
    {
        var message = new ProtoBuffer();
        message.Int64(ErrorField, (long)error);
        message.Bytes(TextField, Encoding.UTF8.GetBytes(text));
        await WriteAsync(LocalMessage.Refusal, message.WrittenMemory, cancellation);
        message.Release();
    }

    public void Dispose() => stream.Dispose();

    /// <summary>The body is not copied: watches share their events.</summary>
    private async ValueTask WriteAsync(
        LocalMessage kind, Revision? header, ReadOnlyMemory<byte> body, CancellationToken cancellation)
    {
        var start = new ProtoBuffer();
        if (header is { } revision)
        {
            int mark = start.BeginMessage(HeaderField);
            start.Int64(RevisionField, revision);
            start.EndMessage(mark);
        }

        byte[] head = [(byte)kind, 0, 0, 0, 0, .. start.Written];
        BinaryPrimitives.WriteInt32LittleEndian(head.AsSpan(1), start.Length + body.Length);
        start.Release();
        await stream.WriteAsync(head, cancellation);
        if (!body.IsEmpty)
        {
            await stream.WriteAsync(body, cancellation);
        }
    }
}
