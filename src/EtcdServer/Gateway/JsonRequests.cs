using System.IO.Pipelines;
using System.Text.Json;
using Keelson.Base.Codec;
using Keelson.EtcdServer.Json;
using Keelson.Rpc;
using Keelson.Rpc.Reservations;
using Keelson.Rpc.Server;

namespace Keelson.EtcdServer.Gateway;

/// <summary>The JSON objects in the body of a request as encoded messages.</summary>
internal sealed class JsonRequests(PipeReader body, MessageSchema schema, int messageBytesMax) : IMessageReader
{
    /// <summary>The body, its copy for the parser, and the message.</summary>
    public const int Copies = 3;

    /// <summary>Base64 takes a third more than the bytes, and names and spaces take space too.</summary>
    private readonly long _jsonBytesMax = 2L * messageBytesMax;

    private readonly ProtoBuffer _message = new();

    /// <summary>Why there are no more messages, unless the body simply ended.</summary>
    public RpcStatus Error { get; private set; } = RpcStatus.OK;

    /// <summary>
    /// Ends the wait for a request, with an exception. The read itself goes on: cancelling it would abort a WebSocket
    /// before the status is sent.
    /// </summary>
    public CancellationToken Cancellation { get; init; }

    public BodyReservation Reservation { get; init; }

    /// <summary>The length of a body that has only one request; 0 if that is not known.</summary>
    public long DeclaredBytes { get; init; }

    /// <summary>The result is valid until the next call.</summary>
    public async ValueTask<ReadOnlyMemory<byte>?> ReadAsync()
    {
        if (_message.Length > RequestMemory.FreeBytesMax)
        {
            _message.Release();
        }

        Reservation.Release();
        try
        {
            Reservation.Reserve(Math.Min(DeclaredBytes, _jsonBytesMax));
            return await ReadValueAsync();
        }
        catch (IOException exception) when (RequestRefusal.IsCause(exception))
        {
            // The gateway sends this code as HTTP's 429.
            Error = RequestRefusal.OfCall with { Code = StatusCode.ResourceExhausted };
            return null;
        }
    }

    private async ValueTask<ReadOnlyMemory<byte>?> ReadValueAsync()
    {
        var boundary = default(JsonBoundary);
        long examined = 0;
        while (Error.IsOK)
        {
            ReadResult read = await Reservation.ReadAsync(body, default).AsTask().WaitAsync(Cancellation);
            ReadOnlySequence<byte> buffer = read.Buffer;
            long end = FindEnd(buffer.Slice(examined), ref boundary);
            ReadOnlySequence<byte> value = end >= 0 ? buffer.Slice(0, examined + end) : buffer;
            if (value.Length > _jsonBytesMax)
            {
                Error = RpcStatus.RequestTooLarge(value.Length, messageBytesMax);
            }
            else if (end >= 0 || read.IsCompleted)
            {
                bool isConverted = Convert(value, isWhole: end >= 0);
                long length = value.Length;
                body.AdvanceTo(value.End);
                Reservation.Reserve(length);
                Reservation.Keep();
                return isConverted ? _message.WrittenMemory : default(ReadOnlyMemory<byte>?);
            }

            examined = buffer.Length;
            body.AdvanceTo(buffer.Start, buffer.End);
            Reservation.Reserve(Error.IsOK ? examined : 0);
        }

        return null;
    }

    private static long FindEnd(ReadOnlySequence<byte> bytes, ref JsonBoundary boundary)
    {
        long before = 0;
        foreach (ReadOnlyMemory<byte> piece in bytes)
        {
            int end = boundary.Find(piece.Span);
            if (end >= 0)
            {
                return before + end;
            }

            before += piece.Length;
        }

        return -1;
    }

    /// <summary>False at the end of the body, and for a value that is no such message.</summary>
    private bool Convert(ReadOnlySequence<byte> json, bool isWhole)
    {
        if (IsBlank(json))
        {
            return false;
        }

        if (!isWhole)
        {
            Error = new RpcStatus(StatusCode.InvalidArgument, "unexpected EOF");
            return false;
        }

        _message.Clear();
        try
        {
            using JsonDocument document = JsonDocument.Parse(json);
            JsonToMessage.Write(document.RootElement, schema, _message);
        }
        catch (Exception exception) when (exception is JsonException or FormatException or InvalidOperationException)
        {
            // Invalid Unicode is reported as an InvalidOperationException.
            Error = new RpcStatus(StatusCode.InvalidArgument, exception.Message);
            return false;
        }

        Error = _message.Length > messageBytesMax
            ? RpcStatus.RequestTooLarge(_message.Length, messageBytesMax)
            : RpcStatus.OK;
        return Error.IsOK;
    }

    private static bool IsBlank(ReadOnlySequence<byte> json)
    {
        foreach (ReadOnlyMemory<byte> piece in json)
        {
            if (piece.Span.ContainsAnyExcept(" \t\r\n"u8))
            {
                return false;
            }
        }

        return true;
    }
}
