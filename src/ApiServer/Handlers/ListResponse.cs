using System.Buffers;
using System.IO.Pipelines;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.Rpc.Server;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Handlers;

/// <summary>
/// Streams a list: the next piece is read after the previous one was sent. An error before the first byte becomes a
/// normal error response. Later the connection is aborted, because a truncated list must not look complete.
/// </summary>
internal sealed class ListResponse : Response
{
    /// <summary>Bytes sent at a time.</summary>
    private const int PieceBytes = 64 << 10;

    /// <summary>The buffer, its copy while it grows, and the copy on the connection.</summary>
    private const int CopiesOfContent = 3;

    /// <summary>The limit of a list that is buffered whole; less if that is a large share of the memory.</summary>
    private const int BufferedBytesMax = 16 << 20;

    private const int MemoryDivisor = 32;

    private readonly ApiCall _call;
    private readonly ServedKind _kind;
    private readonly PooledBuffer _content = new();
    private readonly ObjectEncoder _encoder;

    private ListResponse(ApiCall call, ServedKind kind, ListCursor cursor)
    {
        (_call, _kind, Cursor) = (call, kind, cursor);
        _encoder = new ObjectEncoder(call, _content);
    }

    public ListCursor Cursor { get; private set; }

    private Serializer Serializer => _call.Serializer;

    /// <summary>Reads the first page, so that errors can still be reported.</summary>
    public static async ValueTask<Response> BeginAsync(
        ApiCall call, ServedKind kind, ListParameters parameters, IObjectSource source)
    {
        var response = new ListResponse(call, kind, new ListCursor(call, kind, parameters, source));
        call.Serializer.BeginList(response._content, kind);
        return await response.ReadPageAsync() is { } error ? error : response;
    }

    public override async Task SendAsync(HttpContext http, CancellationToken cancellation)
    {
        using var memory = new GrowingShare(_call.Unsent);
        while (!Cursor.IsDone)
        {
            if (_content.Length >= PieceBytes && !await FlushAsync(http.Response, cancellation))
            {
                _content.Release();
                return;
            }

            memory.Set(CopiesOfContent * (_content.Length + Serializer.BufferedBytes));
            long bytesMax =
                memory.IsTooMuch ? PieceBytes : Math.Min(BufferedBytesMax, _call.Unsent.Capacity / MemoryDivisor);
            if (Cursor.Progress is > 0 and var progress)
            {
                Serializer.PlanBuffering(progress, bytesMax);
            }

            if (await (Serializer.BufferedBytes > bytesMax ? RestartAsync(memory) : ReadPageAsync()) is { } error)
            {
                await FailAsync(http, error, cancellation);
                return;
            }
        }

        IReadOnlyList<ListPiece> rest = Serializer.EndListInPieces(_content, Cursor.BuildMetadata());
        _content.Write(Serializer.Terminator);
        ListPiece[] pieces = [new ListPiece(_content), .. rest];
        if (!http.Response.HasStarted)
        {
            http.Response.ContentType = Serializer.ContentType;
            http.Response.ContentLength = pieces.Sum(static piece => (long)piece.Length);
        }

        foreach (ListPiece piece in pieces)
        {
            await http.Response.BodyWriter.WriteAsync(piece.Open(), cancellation);
            piece.Release();
        }
    }

    /// <summary>False if the client has gone: the writer learns that before the token is cancelled.</summary>
    private async ValueTask<bool> FlushAsync(HttpResponse response, CancellationToken cancellation)
    {
        if (!response.HasStarted)
        {
            response.ContentType = Serializer.ContentType;
        }

        // The last byte stays: by it a JSON writer knows whether the next item needs a comma.
        byte last = _content.Written[^1];
        FlushResult flushed = await response.BodyWriter.WriteAsync(_content.WrittenMemory[..^1], cancellation);
        _content.Clear();
        _content.Write([last]);
        return !flushed.IsCompleted;
    }

    /// <summary>Begins a list that is too long to be buffered again, as a stream. Null on success.</summary>
    private async ValueTask<StatusError?> RestartAsync(GrowingShare memory)
    {
        Serializer.StopBuffering();
        memory.Set(0);
        if (!Serializer.IsStreamed)
        {
            while (!Cursor.IsDone)
            {
                if (await ReadPageAsync() is { } error)
                {
                    return error;
                }
            }

            Serializer.EndList(_content, Cursor.BuildMetadata());
        }

        Cursor = Cursor.Restart(Serializer);
        Serializer.BeginList(_content, _kind);
        return null;
    }

    private async Task FailAsync(HttpContext http, StatusError error, CancellationToken cancellation)
    {
        _content.Release();
        if (http.Response.HasStarted)
        {
            http.Abort();
            return;
        }

        await OfError(error).SendAsync(http, cancellation);
    }

    /// <summary>A deletion also removes the objects that are left out, so they count towards its limit.</summary>
    public ValueTask<StatusError?> ReadPageAsync() => Cursor.ReadPageAsync(stored =>
        _encoder.TryWrite(stored.Key, new StoredObject(_kind, stored.Value, stored.ModRevision))
        || _call.Info.Verb == "deletecollection");
}
