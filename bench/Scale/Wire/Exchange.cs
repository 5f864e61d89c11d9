using Keelson.Base.Codec;

namespace Keelson.Bench.Scale.Wire;

/// <summary>A request and its response.</summary>
internal sealed class Exchange(HttpMethod method, string path)
{
    private readonly TaskCompletionSource _done = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public HttpMethod Method => method;

    public string Path => path;

    public (string Type, byte[] Bytes)? Content { get; init; }

    /// <summary>Called after the response's headers, and after each part of its body, which it may consume.</summary>
    public Action<Exchange>? Progress { get; init; }

    /// <summary>0 until the request is sent.</summary>
    public int Stream { get; set; }

    /// <summary>0 until the response begins.</summary>
    public int Code { get; set; }

    public PooledBuffer Body { get; } = new();

    /// <summary>Why the response is missing or incomplete.</summary>
    public string? Error { get; private set; }

    public bool IsSuccess => Error is null && Code is >= 200 and < 300;

    public Task Done => _done.Task;

    public void End(string? error = null)
    {
        Error = error;
        _done.TrySetResult();
    }
}
