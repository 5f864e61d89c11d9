using System.Diagnostics.CodeAnalysis;
using Keelson.Rpc.Reservations;
using Keelson.Rpc.Server.Connections;
using Keelson.Rpc.Server.Headers;

namespace Keelson.Rpc.Server.Http2;

/// <summary>
/// One request and its response, with the features by which applications see them. The object is used again for later
/// requests of its connection.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The token of an aborted request has no timer.")]
internal abstract partial class Http2Stream : IThreadPoolWorkItem
{
    /// <summary>Headers up to this size are part of the cost of a call. A token may take several kilobytes.</summary>
    public const int FreeHeadBytesMax = 16 << 10;

    private readonly FrameSender _sender;
    private RequestShare? _headShare;

    protected Http2Stream(Http2Connection connection)
    {
        Connection = connection;
        _sender = connection.Sender;
        ConnectionMemory memory = connection.Memory;
        Head = new RequestHead { BytesMax = connection.Options.HeaderBytesMax };
        Received = new ReceiveWindow(connection.Options.StreamWindowBytes);
        Body = new ReceivedBody(this);
        Response = new ResponseBody(this, _sender, memory);
    }

    public Http2Connection Connection { get; }

    /// <summary>
    /// Whether small buffers stay with the stream between uses. Only brief calls gain by that, and the idle watches of
    /// an API server would hold them by the hundred thousand.
    /// </summary>
    public bool KeepsBuffers => Connection.Options.HasBriefCalls;

    public int Id { get; private set; }

    public RequestHead Head { get; }

    public ReceivedBody Body { get; }

    public ResponseBody Response { get; }

    public HeaderList ResponseHeaders { get; } = new();

    public HeaderList Trailers { get; } = new();

    public int StatusCode { get; set; } = 200;

    public bool IsGrpc => Head.Headers["Content-Type"] is [{ } type]
        && type.StartsWith("application/grpc", StringComparison.OrdinalIgnoreCase);

    /// <summary>When the request arrived. It may start later, after earlier requests on the connection.</summary>
    public long ArrivedAt { get; set; }

    /// <summary>How much the client may send.</summary>
    public ReceiveWindow Received { get; }

    /// <summary>Whether the call is brief, and so continues on the connection's thread when data arrives.</summary>
    public bool IsReadInline { get; set; }

    // The following properties belong to <c>FrameSender</c>, and are guarded by its lock.

    /// <summary>Whether the call is brief and its response has not begun.</summary>
    public bool IsResponseExpected { get; set; }

    /// <summary>How many bytes the client accepts on this stream.</summary>
    public long Window { get; set; }

    /// <summary>Whether a part of the response waits for a window or behind other streams.</summary>
    public bool IsDelayed { get; set; }

    public bool IsQueued { get; set; }

    /// <summary>Whether the headers were sent.</summary>
    public bool HasStarted { get; set; }

    /// <summary>Whether nothing will be written any more.</summary>
    public bool IsEnding { get; set; }

    /// <summary>Whether the last frame of the response was sent.</summary>
    public bool HasEnded { get; set; }

    public bool IsClosed { get; set; }

    /// <summary>Whether the stream ended before its response did.</summary>
    public bool IsReset { get; set; }

    /// <summary>Prepares the object for the next request.</summary>
    public void Prepare(int id)
    {
        Id = id;
        Head.Clear();
        Body.Clear();
        Response.Clear();
        ResponseHeaders.Clear();
        Trailers.Clear();
        StatusCode = 200;
        Received.Clear();
        IsDelayed = IsQueued = HasStarted = IsEnding = HasEnded = IsClosed = IsReset = IsReadInline = false;
        ClearFeatures();
    }

    /// <summary>False if the headers are long, and there is no memory to keep them while the request runs.</summary>
    public bool TryKeepHead()
    {
        if (Head.Bytes <= FreeHeadBytesMax)
        {
            return true;
        }

        // A request that is kept is never evicted.
        _headShare = new RequestShare(Connection.Options.Requests, static () => { });
        return _headShare.TryReserve((long)Head.Bytes * sizeof(char)) && _headShare.TryKeep();
    }

    /// <summary>Called when the request has ended. The object may never be used again.</summary>
    public void FreeHead()
    {
        if (Head.Bytes > FreeHeadBytesMax)
        {
            Head.Clear();
            ClearFeatures();
            _headShare?.End();
            _headShare = null;
        }
    }

    /// <summary>Runs the request on the current thread, until it waits for something.</summary>
    public abstract void Execute();

    /// <summary>Whether the request will be answered in microseconds.</summary>
    public abstract bool IsBrief { get; }

    /// <summary>The client or the server has ended the stream.</summary>
    public void Abort()
    {
        Body.Abort();
        CancelAborted();
    }

    /// <summary>
    /// Like <c>Abort</c>, but on the connection's thread. A brief call that waits for data ends at once.
    /// </summary>
    public void AbortInline()
    {
        Body.Abort(IsReadInline);
        if (!Body.IsClosed)
        {
            CancelAborted();
        }
    }
}
