using System.IO.Pipelines;
using Microsoft.AspNetCore.Http.Features;

namespace Keelson.ApiServer.Pipeline;

/// <summary>The response to a request from the same process. The client reads what the server writes.</summary>
internal sealed class InProcessExchange
    : HttpResponseFeature, IHttpResponseBodyFeature, IHttpRequestLifetimeFeature
{
    private readonly Pipe _body = new();
    private readonly CancellationTokenSource _aborted;
    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <param name="aborted">
    /// Cancelled when the client disconnects. Nobody disposes it, because it has no timer.
    /// </param>
    public InProcessExchange(CancellationTokenSource aborted)
    {
        _aborted = aborted;
        RequestAborted = _aborted.Token;
        Writer = new StartingWriter(this);
        Stream = Writer.AsStream();
    }

    /// <summary>Completes when status and headers are final.</summary>
    public Task Started => _started.Task;

    public override bool HasStarted => _started.Task.IsCompleted;

    public CancellationToken RequestAborted { get; set; }

    public Stream Stream { get; }

    public PipeWriter Writer { get; }

    public HttpResponseMessage CreateResponse(HttpRequestMessage request)
    {
        var response = new HttpResponseMessage((System.Net.HttpStatusCode)StatusCode)
        {
            RequestMessage = request,
            Content = new Content(this),
        };
        foreach ((string name, var values) in Headers)
        {
            if (!response.Headers.TryAddWithoutValidation(name, values.AsEnumerable()))
            {
                response.Content.Headers.TryAddWithoutValidation(name, values.AsEnumerable());
            }
        }

        return response;
    }

    public Task StartAsync(CancellationToken cancellationToken = default)
    {
        _started.TrySetResult();
        return Task.CompletedTask;
    }

    public async Task CompleteAsync()
    {
        await StartAsync();
        await _body.Writer.CompleteAsync();
    }

    /// <summary>Passes the failure on to the client; if nothing was sent yet, its send call throws.</summary>
    public void Fail(Exception exception)
    {
        _started.TrySetException(exception);
        _body.Writer.Complete(exception);
    }

    public void Abort()
    {
        _aborted.Cancel();
        _started.TrySetResult();
        _body.Writer.CancelPendingFlush();
        _body.Reader.CancelPendingRead();
    }

    public void DisableBuffering()
    {
    }

    public Task SendFileAsync(string path, long offset, long? count, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException("the API sends no files");

    /// <summary>The first flush sends the headers.</summary>
    private sealed class StartingWriter(InProcessExchange exchange) : PipeWriter
    {
        private readonly PipeWriter _next = exchange._body.Writer;

        public override void Advance(int bytes) => _next.Advance(bytes);

        public override Memory<byte> GetMemory(int sizeHint = 0) => _next.GetMemory(sizeHint);

        public override Span<byte> GetSpan(int sizeHint = 0) => _next.GetSpan(sizeHint);

        public override void CancelPendingFlush() => _next.CancelPendingFlush();

        public override void Complete(Exception? exception = null)
        {
        }

        public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
        {
            exchange._started.TrySetResult();
            return _next.FlushAsync(cancellationToken);
        }

        public override ValueTask<FlushResult> WriteAsync(
            ReadOnlyMemory<byte> source, CancellationToken cancellationToken = default)
        {
            exchange._started.TrySetResult();
            return _next.WriteAsync(source, cancellationToken);
        }
    }

    /// <summary>Disposing of the response ends the request.</summary>
    private sealed class Content(InProcessExchange exchange) : HttpContent
    {
        protected override Task<Stream> CreateContentReadStreamAsync() =>
            Task.FromResult(exchange._body.Reader.AsStream());

        protected override Task SerializeToStreamAsync(Stream stream, System.Net.TransportContext? context) =>
            exchange._body.Reader.CopyToAsync(stream);

        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }

        protected override void Dispose(bool disposing)
        {
            if (disposing && !exchange._aborted.IsCancellationRequested)
            {
                exchange._aborted.Cancel();
                exchange._body.Reader.Complete();
            }

            base.Dispose(disposing);
        }
    }
}
