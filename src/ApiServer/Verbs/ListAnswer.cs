using System.Text;
using Keelson.ApiServer.Hub;
using Keelson.ApiServer.Representations;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Resources;
using Keelson.ApiServer.Storage;
using Keelson.Etcd;
using Keelson.Rpc.Server;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Verbs;

/// <summary>
/// Streams a list: the next piece is read after the previous one was sent. An error before the first byte becomes a
/// normal error response. Later the connection is aborted, because a truncated list must not look complete.
/// </summary>
internal sealed class ListAnswer : Answer
{
    /// <summary>Bytes sent at a time.</summary>
    private const int PieceBytes = 64 << 10;

    /// <summary>The buffer, its copy while it grows, and the copy on the connection.</summary>
    private const int CopiesOfContent = 3;

    private readonly ApiCall _call;
    private readonly ServedKind _kind;
    private readonly ListParameters _parameters;
    private readonly IObjectSource _source;
    private readonly HeaderReader _headers;
    private readonly PooledBuffer _content = new();
    private readonly List<string>? _names;
    private long _items;
    private string? _lastKey;
    private long _remaining;
    private bool _hasMore;

    private ListAnswer(ApiCall call, ServedKind kind, ListParameters parameters, IObjectSource source)
    {
        _call = call;
        _kind = kind;
        _parameters = parameters;
        _source = source;
        _headers = new HeaderReader(kind.Description, parameters.Selection);
        _names = call.Info.Verb == "deletecollection" ? [] : null;
    }

    /// <summary>Names of the listed objects, for deletecollection.</summary>
    public IReadOnlyList<string> Names => _names ?? [];

    private bool IsFull => _parameters.Limit > 0 && _items == _parameters.Limit;

    /// <summary>Reads the first piece, so that errors can still be reported.</summary>
    public static async ValueTask<Answer> BeginAsync(
        ApiCall call, ServedKind kind, ListParameters parameters, IObjectSource source)
    {
        var answer = new ListAnswer(call, kind, parameters, source);
        call.Representation.BeginList(answer._content, kind);
        return await answer.ReadPieceAsync() is { } error ? answer.Explain(error) : answer;
    }

    /// <summary>Reads the remaining pieces without sending; null on success.</summary>
    public async ValueTask<StatusError?> ReadRestAsync()
    {
        StatusError? error = null;
        while (error is null && _source.HasMore && !IsFull)
        {
            error = await ReadPieceAsync();
        }

        return error;
    }

    public override async Task SendAsync(HttpContext http, CancellationToken cancellation)
    {
        http.Response.ContentType = _call.Representation.ContentType;
        using var memory = new GrowingShare(_call.Unsent);
        while (_source.HasMore && !IsFull)
        {
            // A write to a disconnected client does not fail, and an in-process store ignores the token.
            cancellation.ThrowIfCancellationRequested();
            if (_call.Representation.IsStreamed && _content.Length >= PieceBytes)
            {
                // The writer learns of a disconnect first; the token is cancelled later, on the thread pool.
                if ((await http.Response.BodyWriter.WriteAsync(_content.WrittenMemory, cancellation)).IsCompleted)
                {
                    _content.Release();
                    return;
                }

                _content.Clear();
            }

            long unsent = _content.Length + _call.Representation.BufferedBytes;
            memory.Set(CopiesOfContent * unsent);
            if (memory.IsTooMuch && unsent > PieceBytes)
            {
                // Such a response is sent as a whole, so nothing was sent yet.
                _content.Release();
                await DocumentAnswer.TooManyRequests().SendAsync(http, cancellation);
                return;
            }

            if (await ReadPieceAsync() is { } error)
            {
                await FailAsync(http, error, cancellation);
                return;
            }
        }

        _call.Representation.EndList(_content, BuildMetadata());
        if (!http.Response.HasStarted)
        {
            // A list that has become too long for protobuf is JSON.
            http.Response.ContentType = _call.Representation.ContentType;
            http.Response.ContentLength = _content.Length;
        }

        await http.Response.BodyWriter.WriteAsync(_content.WrittenMemory, cancellation);
        _content.Release();
    }

    private async Task FailAsync(HttpContext http, StatusError error, CancellationToken cancellation)
    {
        if (http.Response.HasStarted)
        {
            http.Abort();
            return;
        }

        await Explain(error).SendAsync(http, cancellation);
    }

    /// <summary>Null on success.</summary>
    private async ValueTask<StatusError?> ReadPieceAsync()
    {
        ApiResult<RangeReply> read = await _call.Turns.RunAsync(_source, static source => source.ReadNextAsync());
        if (!read.IsOK)
        {
            return read.Error;
        }

        using RangeReply found = read.Value;
        ApiResult<RangeReply> own = await _call.ConvertAsync(_kind, found);
        if (own.IsOK)
        {
            using FlowTurn turn = await _call.Turns.TakeAsync();
            Write(own.Value);
        }

        return own.Error;
    }

    private void Write(RangeReply piece)
    {
        int index = 0;
        for (; index < piece.Values.Count && !IsFull; index++)
        {
            StoredValue stored = piece.Values[index];
            var value = new StoredObject(_kind, stored.Value, stored.ModRevision);
            if (_source.IsSelected || IsWanted(stored, value))
            {
                _call.Representation.WriteItem(_content, value);
                _names?.Add(ObjectKeys.NameIn(stored.Key.Span));
                _items++;
            }

            _remaining = (_source.Remaining ?? 0) - index - 1;
            _lastKey = IsFull ? Encoding.UTF8.GetString(stored.Key.Span) : _lastKey;
        }

        _hasMore = index < piece.Values.Count || _source.HasMore;
    }

    private bool IsWanted(StoredValue stored, in StoredObject value) => _parameters.Selection.IsEmpty
        || _parameters.Selection.Matches(_headers.Read(Encoding.UTF8.GetString(stored.Key.Span), value));

    private ListMetadata BuildMetadata()
    {
        if (!IsFull || !_hasMore)
        {
            return new ListMetadata(_source.Revision);
        }

        string prefix = ObjectKeys.PrefixOf(_kind.Description, _call.Info.Namespace);
        return new ListMetadata(_source.Revision)
        {
            Continue = new ContinueToken(_source.Revision.Value, _lastKey![prefix.Length..]).Write(),
            // With a selector the number of remaining matches is unknown.
            Remaining = _parameters.Selection.IsEmpty ? _remaining : null,
        };
    }

    /// <summary>The error of an expired list includes a token that continues it at the newest revision.</summary>
    private Answer Explain(StatusError error)
    {
        _content.Release();
        return error.Reason == "Expired" && _parameters.Continue is { } token
            ? StatusErrors.ContinueExpired(new ContinueToken(-1, token.LastKey).Write())
            : error;
    }
}
