using System.Buffers.Binary;
using System.Numerics;
using Keelson.Base.Codec;
using Keelson.Rpc.Reservations;
using Keelson.Rpc.Server.Headers;

namespace Keelson.Rpc.Server.Http2;

/// <summary>Handles each type of frame from the client, and detects protocol violations.</summary>
internal sealed partial class Http2Connection
{
    private const int SettingBytes = 6;
    private const int PriorityBytes = 5;

    private readonly HeaderDecoder _decoder = new();
    private readonly PooledBuffer _headers = new();
    private readonly RequestHead _trailers;
    private RequestShare? _headersShare;
    private int _lastStream;

    /// <summary>The stream whose headers are not complete; 0 without one.</summary>
    private int _headersOf;

    private bool _headersEndStream;
    private string _authority = "";
    private string _host = "";

    private static void Require(bool holds, Http2Error error = Http2Error.Protocol)
    {
        if (!holds)
        {
            throw new Http2Exception(error, "a frame that violates HTTP/2");
        }
    }

    private void Take(FrameHeader frame, ReadOnlySpan<byte> payload)
    {
        Require(_headersOf == 0 || (frame.Type == FrameType.Continuation && frame.Stream == _headersOf));
        switch (frame.Type)
        {
            case FrameType.Data:
                TakeData(frame, payload);
                break;
            case FrameType.Headers:
                TakeHeaders(frame, payload);
                break;
            case FrameType.Continuation:
                Require(_headersOf != 0);
                AddHeaders(frame, payload);
                break;
            case FrameType.Priority:
                Require(frame.Stream != 0);
                Require(payload.Length == PriorityBytes, Http2Error.FrameSize);
                break;
            case FrameType.ResetStream:
                TakeReset(frame, payload);
                break;
            case FrameType.Settings:
                TakeSettings(frame, payload);
                break;
            case FrameType.Ping:
                TakePing(frame, payload);
                break;
            case FrameType.WindowUpdate:
                TakeWindowUpdate(frame, payload);
                break;
            case FrameType.GoAway:
                Require(frame.Stream == 0);
                break;
            case FrameType.PushPromise:
                Require(false);
                break;
            default:
                break;
        }
    }

    private void TakeData(FrameHeader frame, ReadOnlySpan<byte> payload)
    {
        Require(frame.Stream != 0 && frame.Stream <= _lastStream);
        Require(_received.TryReceive(payload.Length), Http2Error.FlowControl);
        ReadOnlySpan<byte> data = WithoutPadding(frame, payload);
        if (Sender.Find(frame.Stream) is not { } stream)
        {
            Read(payload.Length);
            return;
        }

        Require(!stream.Body.IsComplete, Http2Error.StreamClosed);
        Require(stream.Received.TryReceive(payload.Length), Http2Error.FlowControl);
        bool isTaken = stream.Body.Append(data, frame.IsEndOfStream, stream.IsReadInline);
        int unread = isTaken ? payload.Length - data.Length : payload.Length;
        if (unread > 0)
        {
            Read(stream, unread);
        }
    }

    private static ReadOnlySpan<byte> WithoutPadding(FrameHeader frame, ReadOnlySpan<byte> payload)
    {
        if ((frame.Flags & FrameFlags.Padded) == 0)
        {
            return payload;
        }

        Require(payload.Length > 0 && payload[0] < payload.Length);
        return payload[1..^payload[0]];
    }

    private void TakeHeaders(FrameHeader frame, ReadOnlySpan<byte> payload)
    {
        Require(frame.Stream % 2 == 1);
        payload = WithoutPadding(frame, payload);
        if ((frame.Flags & FrameFlags.Priority) != 0)
        {
            Require(payload.Length >= PriorityBytes, Http2Error.FrameSize);
            payload = payload[PriorityBytes..];
        }

        _headersOf = frame.Stream;
        _headersEndStream = frame.IsEndOfStream;
        _headers.Clear();
        AddHeaders(frame, payload);
    }

    private void AddHeaders(FrameHeader frame, ReadOnlySpan<byte> payload)
    {
        if (frame.IsEndOfHeaders && _headers.Length == 0)
        {
            EndHeaders(payload);
            return;
        }

        bool isMore = !payload.IsEmpty || frame.IsEndOfHeaders;
        Require(
            isMore && _headers.Length + payload.Length <= Options.HeaderBytesMax, Http2Error.EnhanceYourCalm);
        ReserveHeaders(_headers.Length + payload.Length);
        payload.CopyTo(_headers.GetSpan(payload.Length));
        _headers.Advance(payload.Length);
        if (frame.IsEndOfHeaders)
        {
            EndHeaders(_headers.Written);
            _headers.Release();
            _headersShare?.End();
        }
    }

    /// <summary>Headers cannot be skipped, since later ones refer to them. So a refusal ends the connection.</summary>
    private void ReserveHeaders(int bytes)
    {
        if (bytes > Http2Stream.FreeHeadBytesMax)
        {
            _headersShare ??= new RequestShare(Options.Requests, StopReading);
            Require(_headersShare.TryReserve(BitOperations.RoundUpToPowerOf2((uint)bytes)), Http2Error.EnhanceYourCalm);
        }
    }

    private void EndHeaders(ReadOnlySpan<byte> block)
    {
        int id = _headersOf;
        _headersOf = 0;
        if (id <= _lastStream)
        {
            EndTrailers(id, block);
            return;
        }

        _lastStream = id;
        Http2Stream stream = Rent(id);
        _decoder.Decode(block, stream.Head);
        if (Sender.OpenStreams >= Options.StreamsPerConnectionMax || !stream.TryKeepHead())
        {
            Refuse(stream, Http2Error.RefusedStream);
        }
        else if (stream.Head.IsMalformed || !stream.Head.IsComplete)
        {
            Refuse(stream, Http2Error.Protocol);
        }
        else
        {
            Begin(stream);
        }
    }

    private void Refuse(Http2Stream stream, Http2Error error)
    {
        Sender.Refuse(stream.Id, error);
        Keep(stream);
    }

    private void Begin(Http2Stream stream)
    {
        if (_headersEndStream)
        {
            stream.Body.Append(default, isLast: true);
        }

        if (stream.Head.Authority.Length > 0)
        {
            stream.Head.Headers["Host"] = HostOf(stream.Head.Authority);
        }

        Sender.Add(stream);
        if (Volatile.Read(ref _isClosed) == 1)
        {
            // The client may send it to another server: it knows that this request was not processed.
            Sender.Reset(stream, Http2Error.RefusedStream);
            stream.FreeHead();
            return;
        }

        stream.ArrivedAt = _begun.Count > 0 ? _begun[0].ArrivedAt : Options.Time.GetTimestamp();
        _begun.Add(stream);
        // A client that resets its requests right away must not get an unlimited number of them running.
        long running = Interlocked.Increment(ref _running) - 1;
        Require(running <= 2L * Options.StreamsPerConnectionMax, Http2Error.EnhanceYourCalm);
    }

    /// <summary>Clients send the same authority with each request.</summary>
    private string HostOf(string authority)
    {
        if (!ReferenceEquals(authority, _authority))
        {
            _authority = authority;
            _host = HostHeaderEncoding.Read(authority);
        }

        return _host;
    }

    private void EndTrailers(int id, ReadOnlySpan<byte> block)
    {
        _decoder.Decode(block, _trailers);
        _trailers.Clear();
        if (Sender.Find(id) is { } stream)
        {
            Require(_headersEndStream && !stream.Body.IsComplete);
            stream.Body.Append(default, isLast: true);
        }
    }

    /// <summary>
    /// Accepts a reset of a stream that was never opened, which RFC 9113 (section 6.4) forbids. gRPC's C core resets
    /// calls that were cancelled before it sent their headers, and Go tolerates that. A connection error would end all
    /// other calls too.
    /// </summary>
    private void TakeReset(FrameHeader frame, ReadOnlySpan<byte> payload)
    {
        Require(frame.Stream != 0);
        Require(payload.Length == sizeof(int), Http2Error.FrameSize);
        Sender.Remove(frame.Stream)?.AbortInline();
    }

    private void TakeSettings(FrameHeader frame, ReadOnlySpan<byte> payload)
    {
        Require(frame.Stream == 0);
        Require(payload.Length % SettingBytes == 0, Http2Error.FrameSize);
        if (frame.IsAcknowledgement)
        {
            Require(payload.IsEmpty, Http2Error.FrameSize);
            return;
        }

        int? window = null;
        for (; !payload.IsEmpty; payload = payload[SettingBytes..])
        {
            uint value = BinaryPrimitives.ReadUInt32BigEndian(payload[sizeof(short)..]);
            switch ((SettingName)BinaryPrimitives.ReadInt16BigEndian(payload))
            {
                case SettingName.InitialWindow:
                    Require(value <= int.MaxValue, Http2Error.FlowControl);
                    window = (int)value;
                    break;
                case SettingName.FrameBytesMax:
                    Require(value is >= IncomingFrames.PayloadBytesMax and < 1 << 24);
                    Sender.SetFrameSize((int)value);
                    break;
                case SettingName.EnablePush:
                    Require(value <= 1);
                    break;
                default:
                    break;
            }
        }

        if (window is { } bytes)
        {
            Sender.SetStreamWindow(bytes);
        }

        Sender.Write(FrameType.Settings, FrameFlags.Acknowledgement, 0, default);
    }

    private void TakePing(FrameHeader frame, ReadOnlySpan<byte> payload)
    {
        Require(frame.Stream == 0);
        Require(payload.Length == sizeof(long), Http2Error.FrameSize);
        // .NET's client takes an acknowledgement after the second GOAWAY for a protocol error (dotnet/runtime,
        // Http2StreamWindowManager.cs: RttEstimator).
        if (!frame.IsAcknowledgement && Volatile.Read(ref _isClosed) == 0)
        {
            Sender.Acknowledge(payload);
        }
    }

    private void TakeWindowUpdate(FrameHeader frame, ReadOnlySpan<byte> payload)
    {
        Require(frame.Stream <= _lastStream);
        Require(payload.Length == sizeof(int), Http2Error.FrameSize);
        int bytes = BinaryPrimitives.ReadInt32BigEndian(payload) & int.MaxValue;
        Require(bytes > 0);
        Sender.OpenWindow(frame.Stream, bytes);
    }
}
