using System.Buffers;
using System.Threading.Channels;
using Keelson.ApiServer.Requests;
using Keelson.Base.Tasks;

namespace Keelson.ApiServer.Pipeline.Audit;

/// <summary>
/// Sends events to a collector in batches (apiserver, plugin/pkg/audit/buffered and webhook). No request waits for it:
/// events that do not fit in the buffer, or that the collector does not accept, are dropped and reported.
/// </summary>
/// <param name="time">For batching and retry delays.</param>
internal sealed class AuditWebhook(HttpMessageInvoker http, Uri url, TimeProvider time)
{
    private const int EventsMax = 10_000;
    private const long BytesMax = 64 << 20;
    private const int BatchEventsMax = 400;
    private const int BatchBytesMax = 4 << 20;
    private const int TriesMax = 5;

    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan TimerMax = TimeSpan.FromDays(49);

    private readonly Channel<byte[]> _waiting = Channel.CreateBounded<byte[]>(EventsMax);
    private long _bytes;

    /// <summary>How long the first event of a batch waits for others.</summary>
    public required TimeSpan WaitMax { get; init; }

    /// <summary>Called with the number of lost events and the reason.</summary>
    public required Action<int, string> Lost { get; init; }

    /// <summary>Called when the collector has taken a batch.</summary>
    public Action? Sent { get; init; }

    public void Add(byte[] line)
    {
        if (Interlocked.Add(ref _bytes, line.Length) > BytesMax || !_waiting.Writer.TryWrite(line))
        {
            Interlocked.Add(ref _bytes, -line.Length);
            Lost(1, "too many events wait for the collector");
        }
    }

    /// <summary>After the stop the sender keeps sending queued events for a few seconds.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        using var deadline = new CancellationTokenSource(Timeout.InfiniteTimeSpan, time);
        await using CancellationTokenRegistration stopping = stop.Register(() =>
        {
            _waiting.Writer.TryComplete();
            deadline.CancelAfter(DrainTimeout);
        });
        while (await _waiting.Reader.WaitToReadAsync(CancellationToken.None))
        {
            List<byte[]> batch = await GatherAsync();
            if (await SendAsync(batch, deadline.Token) is { } error)
            {
                Lost(batch.Count, error);
            }
            else
            {
                Sent?.Invoke();
            }
        }
    }

    private static byte[] ListOf(List<byte[]> batch)
    {
        var list = new ArrayBufferWriter<byte>();
        list.Write("""{"kind":"EventList","apiVersion":"audit.k8s.io/v1","metadata":{},"items":["""u8);
        foreach ((int index, byte[] line) in batch.Index())
        {
            list.Write(index == 0 ? [] : ","u8);
            list.Write(line);
        }

        list.Write("]}"u8);
        return list.WrittenSpan.ToArray();
    }

    private async Task<List<byte[]>> GatherAsync()
    {
        List<byte[]> batch = [];
        using var due = new CancellationTokenSource(WaitMax < TimerMax ? WaitMax : TimerMax, time);
        try
        {
            int bytes = 0;
            while (batch.Count < BatchEventsMax && bytes < BatchBytesMax)
            {
                byte[] line =
                    _waiting.Reader.TryRead(out byte[]? ready) ? ready : await _waiting.Reader.ReadAsync(due.Token);
                Interlocked.Add(ref _bytes, -line.Length);
                bytes += line.Length;
                batch.Add(line);
            }
        }
        catch (Exception exception) when (exception is OperationCanceledException or ChannelClosedException)
        {
            // No further event arrived in time.
        }

        return batch;
    }

    /// <summary>Null if the collector has taken the batch.</summary>
    private async Task<string?> SendAsync(List<byte[]> batch, CancellationToken deadline)
    {
        byte[] list = ListOf(batch);
        for (int tries = 1; ; tries++)
        {
            (string? error, bool isTransient) = await PostAsync(list, deadline);
            if (!isTransient || tries == TriesMax || deadline.IsCancellationRequested)
            {
                return error;
            }

            await Task.Delay(RetryDelays.AfterFailure * (1 << (tries - 1)), time, deadline).IgnoreCancellation();
        }
    }

    private async Task<(string? Error, bool MayPass)> PostAsync(byte[] list, CancellationToken deadline)
    {
        using var timeout = new CancellationTokenSource(ResponseTimeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, deadline);
        using var request = new HttpRequestMessage(HttpMethod.Post, url) { Content = new ByteArrayContent(list) };
        request.Content.Headers.ContentType = new(MediaRange.Json);
        try
        {
            using HttpResponseMessage response = await http.SendAsync(request, linked.Token);
            int code = (int)response.StatusCode;
            return response.IsSuccessStatusCode ? (null, false)
                : ($"the collector responded with {code}", code is 429 or >= 500);
        }
        catch (Exception exception) when (
            exception is HttpRequestException or IOException or OperationCanceledException)
        {
            bool isSilent = exception is OperationCanceledException;
            return (isSilent ? "the collector does not respond" : exception.Explain(), true);
        }
    }
}
