using System.Collections;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Keelson.Rpc.Server.Http2;

/// <summary>The features that applications expect from Kestrel's streams.</summary>
internal abstract partial class Http2Stream :
    IFeatureCollection,
    IHttpRequestFeature,
    IHttpResponseFeature,
    IHttpResponseBodyFeature,
    IHttpResponseTrailersFeature,
    IHttpResetFeature,
    IHttpRequestLifetimeFeature,
    IHttpRequestBodyDetectionFeature,
    IRequestBodyPipeFeature
{
    private readonly Lock _lock = new();
    private FeatureCollection? _others;
    private Stack<(Func<object, Task> Callback, object State)>? _starting;
    private Stack<(Func<object, Task> Callback, object State)>? _completed;
    private CancellationTokenSource? _aborted;
    private string? _path;
    private string? _query;
    private Stream? _requestStream;
    private Stream? _responseStream;

    /// <summary>Whether the application wants to be called before the headers are sent.</summary>
    public bool NeedsPreparation => _starting is { Count: > 0 };

    bool IFeatureCollection.IsReadOnly => false;

    int IFeatureCollection.Revision => _others?.Revision ?? 0;

    object? IFeatureCollection.this[Type key]
    {
        get => _others?[key] ?? (key.IsInstanceOfType(this) ? this : Connection.Features[key]);
        set => (_others ??= new FeatureCollection())[key] = value;
    }

    string IHttpRequestFeature.Protocol { get => "HTTP/2"; set => throw new NotSupportedException(); }

    string IHttpRequestFeature.Scheme { get => Head.Scheme; set => throw new NotSupportedException(); }

    string IHttpRequestFeature.Method { get => Head.Method; set => throw new NotSupportedException(); }

    string IHttpRequestFeature.PathBase { get; set; } = "";

    string IHttpRequestFeature.Path { get => _path ??= TargetParts.PathOf(Head.Target); set => _path = value; }

    string IHttpRequestFeature.QueryString
    {
        get => _query ??= TargetParts.QueryOf(Head.Target);
        set => _query = value;
    }

    string IHttpRequestFeature.RawTarget { get => Head.Target; set => throw new NotSupportedException(); }

    IHeaderDictionary IHttpRequestFeature.Headers { get => Head.Headers; set => throw new NotSupportedException(); }

    Stream IHttpRequestFeature.Body { get => _requestStream ??= Body.AsStream(); set => _requestStream = value; }

    PipeReader IRequestBodyPipeFeature.Reader => Body;

    bool IHttpRequestBodyDetectionFeature.CanHaveBody => !Body.IsComplete || !IsEmpty(Body);

    string? IHttpResponseFeature.ReasonPhrase { get; set; }

    IHeaderDictionary IHttpResponseFeature.Headers
    {
        get => ResponseHeaders;
        set => throw new NotSupportedException();
    }

    Stream IHttpResponseFeature.Body
    {
        get => ((IHttpResponseBodyFeature)this).Stream;
        set => throw new NotSupportedException();
    }

    bool IHttpResponseFeature.HasStarted => HasStarted;

    Stream IHttpResponseBodyFeature.Stream => _responseStream ??= Response.AsStream();

    PipeWriter IHttpResponseBodyFeature.Writer => Response;

    IHeaderDictionary IHttpResponseTrailersFeature.Trailers
    {
        get => Trailers;
        set => throw new NotSupportedException();
    }

    CancellationToken IHttpRequestLifetimeFeature.RequestAborted
    {
        get
        {
            lock (_lock)
            {
                if (_aborted is null)
                {
                    _aborted = new CancellationTokenSource();
                    if (Body.IsAborted)
                    {
                        _aborted.Cancel();
                    }
                }

                return _aborted.Token;
            }
        }

        set => throw new NotSupportedException();
    }

    TFeature? IFeatureCollection.Get<TFeature>()
        where TFeature : default =>
        _others is null && this is TFeature feature ? feature : (TFeature?)((IFeatureCollection)this)[typeof(TFeature)];

    void IFeatureCollection.Set<TFeature>(TFeature? instance)
        where TFeature : default =>
        ((IFeatureCollection)this)[typeof(TFeature)] = instance;

    IEnumerator<KeyValuePair<Type, object>> IEnumerable<KeyValuePair<Type, object>>.GetEnumerator() =>
        (_others ?? Connection.Features).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => (_others ?? Connection.Features).GetEnumerator();

    void IHttpResponseFeature.OnStarting(Func<object, Task> callback, object state) =>
        (_starting ??= new()).Push((callback, state));

    void IHttpResponseFeature.OnCompleted(Func<object, Task> callback, object state) =>
        (_completed ??= new()).Push((callback, state));

    void IHttpResponseBodyFeature.DisableBuffering()
    {
    }

    async Task IHttpResponseBodyFeature.StartAsync(CancellationToken cancellationToken) =>
        await Response.FlushAsync(cancellationToken);

    Task IHttpResponseBodyFeature.SendFileAsync(
        string path, long offset, long? count, CancellationToken cancellationToken) =>
        SendFileFallback.SendFileAsync(
            ((IHttpResponseBodyFeature)this).Stream, path, offset, count, cancellationToken);

    async Task IHttpResponseBodyFeature.CompleteAsync() => await EndAsync();

    void IHttpResetFeature.Reset(int errorCode)
    {
        _sender.Reset(this, (Http2Error)errorCode);
        Abort();
    }

    void IHttpRequestLifetimeFeature.Abort() => ((IHttpResetFeature)this).Reset((int)Http2Error.Internal);

    /// <summary>Runs the OnStarting callbacks, which may change the headers.</summary>
    public async ValueTask PrepareAsync()
    {
        while (_starting is not null && _starting.TryPop(out (Func<object, Task> Callback, object State) each))
        {
            await each.Callback(each.State);
        }
    }

    /// <summary>Cancels the token of the request.</summary>
    public void CancelAborted()
    {
        CancellationTokenSource? aborted;
        lock (_lock)
        {
            aborted = _aborted;
        }

        if (aborted is not null)
        {
            // The token's callbacks run on the thread pool, not on the thread that reads the connection.
            ThreadPool.UnsafeQueueUserWorkItem(
                static source => source.Cancel(), aborted, preferLocal: false);
        }
    }

    /// <summary>Ends the response. Completes when the connection has taken all of it.</summary>
    protected ValueTask EndAsync()
    {
        if (NeedsPreparation)
        {
            return PrepareAndEndAsync();
        }

        if (Head.Method == HttpMethods.Head)
        {
            Response.Blocks.Clear();
        }

        ValueTask<System.IO.Pipelines.FlushResult> sent = Response.SendAsync(isLast: true);
        return sent.IsCompletedSuccessfully ? ValueTask.CompletedTask : WaitAsync(sent);
    }

    protected async ValueTask CallCompletedAsync()
    {
        while (_completed is not null && _completed.TryPop(out (Func<object, Task> Callback, object State) each))
        {
            await each.Callback(each.State);
        }
    }

    protected bool HasCompletedCallbacks => _completed is { Count: > 0 };

    private static bool IsEmpty(ReceivedBody body)
    {
        if (!body.TryRead(out ReadResult result))
        {
            return false;
        }

        bool isEmpty = result.Buffer.IsEmpty;
        body.AdvanceTo(result.Buffer.Start);
        return isEmpty;
    }

    private static async ValueTask WaitAsync(ValueTask<System.IO.Pipelines.FlushResult> sent) => await sent;

    private async ValueTask PrepareAndEndAsync()
    {
        await PrepareAsync();
        await EndAsync();
    }

    private void ClearFeatures()
    {
        _others = null;
        _path = _query = null;
        _requestStream = _responseStream = null;
        _aborted = null;
        ((IHttpRequestFeature)this).PathBase = "";
    }
}
