using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Etcd.Messages;
using Keelson.Store;
using Keelson.Store.Mvcc;
using Keelson.StoreServer.Serving;

namespace Keelson.StoreServer.Handlers;

/// <summary>
/// The chunks of one range stream. The first read fixes the revision and counts the keys. Each chunk then seeks past
/// the last key again, so that nothing is held between chunks.
/// </summary>
internal sealed class RangeChunks
{
    private const int FirstKeys = 10;
    private const int ResponseField = 1;
    private const int KeyValuesField = 2;
    private const int KeyField = 1;

    private readonly ServedStore _store;
    private readonly byte[] _request;
    private readonly long _permit;
    private readonly ProtoBuffer _body = new();
    private byte[]? _nextKey;
    private Revision _current;
    private long _revision;
    private long _total;
    private long _left;
    private long _keys = FirstKeys;
    private bool _isStarted;

    /// <param name="request">A checked RangeRequest.</param>
    /// <param name="permit">The stream ends when the users change.</param>
    public RangeChunks(ServedStore store, byte[] request, long permit)
    {
        _store = store;
        _request = request;
        _permit = permit;
    }

    /// <summary>True once the last chunk was written.</summary>
    public bool IsDone { get; private set; }

    /// <summary>The maximum size of the next chunk, not counting its last value.</summary>
    public ResponseSize NextSize => new(ChunkBytesMax, IsExact: false);

    /// <summary>Writes a whole RangeResponse as the only RangeStreamResponse.</summary>
    public static void WriteWhole(IBufferWriter<byte> response, ReadOnlySpan<byte> range)
    {
        var writer = new ProtoWriter(response.GetSpan(2 * ProtoSize.VarintBytesMax));
        writer.BeginMessage(ResponseField, range.Length);
        response.Advance(writer.Position);
        response.Write(range);
    }

    /// <summary>Writes the next RangeStreamResponse.</summary>
    public StoreError WriteNext(IBufferWriter<byte> response)
    {
        bool isParsed = Store.Requests.RangeRequest.TryParse(_request, out Store.Requests.RangeRequest request);
        Invariant.Require(isParsed);
        request.Permit = _permit;
        StoreError error = _isStarted ? StoreError.None : Start(request);
        if (error != StoreError.None)
        {
            return error;
        }

        if (!request.CountOnly && _left > 0)
        {
            error = ReadChunk(request);
            if (error != StoreError.None)
            {
                return error;
            }
        }

        IsDone = request.CountOnly || _left == 0;
        Write(response, request);
        return StoreError.None;
    }

    /// <summary>At this size a chunk ends and the key limit is halved. The last value may exceed it.</summary>
    private long ChunkBytesMax => 2L * _store.Options.RequestBytesMax;

    private StoreError Start(Store.Requests.RangeRequest request)
    {
        request.CountOnly = true;
        _body.Clear();
        StoreError error = _store.Engine.Range(request, _body, out _current);
        if (error != StoreError.None)
        {
            return error;
        }

        _revision = request.Revision > 0 ? request.Revision : _current.Value;
        _total = ReadCount(_body.Written);
        _left = request.Limit > 0 ? Math.Min(request.Limit, _total) : _total;
        _isStarted = true;
        _body.Clear();
        return StoreError.None;
    }

    private StoreError ReadChunk(Store.Requests.RangeRequest request)
    {
        request.Key = _nextKey ?? request.Key;
        request.Revision = _revision;
        request.Limit = Math.Min(_keys, _left);
        request.WithoutCount = true;
        // After many small values the next ones may be large: a chunk is bounded in bytes, not in keys alone.
        request.BytesMax = ChunkBytesMax;
        _body.Clear();
        StoreError error = _store.Engine.Range(request, _body, out _);
        if (error != StoreError.None)
        {
            return error;
        }

        Advance(request.Limit);
        Resize();
        return StoreError.None;
    }

    /// <summary>Moves past the last key that was read.</summary>
    private void Advance(long asked)
    {
        long read = 0;
        ReadOnlySpan<byte> last = default;
        var reader = new ProtoReader(_body.Written);
        while (reader.Next())
        {
            Invariant.Require(reader.Field == KeyValuesField);
            last = reader.ReadBytes();
            read++;
        }

        // The revision is fixed, so there are as many keys as were counted; fewer only when the bytes ended the chunk.
        Invariant.Require(!reader.Malformed && (read == asked || (read > 0 && _body.Length >= ChunkBytesMax)));
        _left -= read;
        var keyValue = new ProtoReader(last);
        while (keyValue.Next() && keyValue.Field != KeyField)
        {
            keyValue.Skip();
        }

        // The smallest key after K is K followed by a zero byte.
        _nextKey = [.. keyValue.ReadBytes(), 0];
    }

    /// <summary>
    /// As in etcd 3.7: doubles the key limit after a chunk below half the maximum request size, and halves it after one
    /// above twice that size.
    /// </summary>
    private void Resize()
    {
        long target = _store.Options.RequestBytesMax;
        if (_body.Length < target / 2)
        {
            _keys *= 2;
        }
        else if (_body.Length >= ChunkBytesMax)
        {
            _keys = Math.Max(1, _keys / 2);
        }
    }

    private void Write(IBufferWriter<byte> response, Store.Requests.RangeRequest request)
    {
        var range = new ProtoBuffer();
        if (IsDone)
        {
            ResponseWriter.Header(range, _store.Header(_current));
        }

        Span<byte> head = response.GetSpan(2 * ProtoSize.VarintBytesMax);
        var end = new ProtoBuffer();
        if (IsDone)
        {
            bool more = !request.CountOnly && request.Limit > 0 && request.Limit < _total;
            ResponseWriter.RangeEnd(end, more, _total);
        }

        var writer = new ProtoWriter(head);
        writer.BeginMessage(ResponseField, range.Length + _body.Length + end.Length);
        response.Advance(writer.Position);
        response.Write(range.Written);
        response.Write(_body.Written);
        response.Write(end.Written);
        range.Release();
        end.Release();
        // Release the buffer: the client may take long to accept the next chunk.
        _body.Release();
    }

    private static long ReadCount(ReadOnlySpan<byte> response)
    {
        const int CountField = 4;
        long count = 0;
        var reader = new ProtoReader(response);
        while (reader.Next())
        {
            if (reader.Field == CountField)
            {
                count = reader.ReadInt64();
            }
            else
            {
                reader.Skip();
            }
        }

        return count;
    }
}
