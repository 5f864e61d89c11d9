using System.Diagnostics.Metrics;
using System.Numerics;
using System.Runtime.CompilerServices;
using Keelson.Base.Codec;
using Keelson.Rpc.Server;
using Keelson.Store.Mvcc;

namespace Keelson.StoreServer.Serving;

/// <summary>
/// Admission control for responses that need much memory and for full scans of the revision history: a hundred clients
/// that list everything at once, and perhaps never read it, must not take the server down (etcd issues 12342, 18175).
/// </summary>
internal sealed class ReadGates(AdmissionGate responses)
{
    /// <summary>
    /// Reads whose response fits into this size run immediately. A larger one is aborted, measured and then admitted
    /// like a full list.
    /// </summary>
    public const int NarrowBytesMax = 4 << 20;

    /// <summary>A read of more keys is measured first.</summary>
    private const long NarrowKeysMax = 1000;

    /// <summary>A response up to this size never waits: a key, a Kubernetes object or a short list of them.</summary>
    private const long SmallBytesMax = 64 << 10;

    /// <summary>The response, its copy while it grows, and its copy in the connection's buffers.</summary>
    private const int CopiesOfResponse = 3;

    /// <summary>The maximum number of waiting requests. Further ones are refused with "too many requests".</summary>
    private const int WaitingMax = 1000;

    /// <summary>Backups and hashes each read the whole revision history.</summary>
    private const int WholeReadsMax = 4;

    private readonly AdmissionGate _whole = new(WholeReadsMax, WaitingMax);

    // One core is left for all other work: a request passes through the thread pool several times, and would otherwise
    // wait behind all long reads each time.
    private readonly FairGate _long = new(Math.Max(1, Environment.ProcessorCount - 1), WaitingMax);

    /// <summary>Responses that are not sent yet, in bytes.</summary>
    public AdmissionGate Responses => responses;

    /// <summary>
    /// A response above the budget is admitted alone. Its copies may take twice the budget, which is half the memory.
    /// </summary>
    public int ResponseBytesMax => (int)Math.Min(Array.MaxLength, 2 * responses.Capacity / CopiesOfResponse);

    /// <summary>A message that needs only one buffer may take that half by itself. Buffers are powers of two.</summary>
    public long WholeBytesMax => Math.Min(Array.MaxLength, 1L << BitOperations.Log2((ulong)(2 * responses.Capacity)));

    /// <summary>A response of this size is an <see cref="OutlinedResponse"/>.</summary>
    public long OutlinedBytesMin { get; set; } =
        Math.Clamp(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 16, NarrowBytesMax, 64 << 20);

    /// <summary>Long reads that wait for a processor.</summary>
    public int LongWaiting => _long.Waiting;

    /// <summary>Waiting requests with large responses.</summary>
    public int WideWaiting => responses.Waiting;

    /// <summary>Waiting full scans of the revision history (backups and hashes).</summary>
    public int WholeWaiting => _whole.Waiting;

    /// <summary>
    /// Whether unread responses have used up their budget. Every request that returns values is then measured.
    /// </summary>
    public bool IsFull => responses.Free <= 0;

    /// <summary>Whether a read of so many keys is measured and admitted before it begins.</summary>
    public bool IsWide(long keys) => keys > NarrowKeysMax || (keys > 0 && IsFull);

    /// <summary>Like <see cref="IsWide"/>, for a write, which cannot be aborted halfway.</summary>
    public bool IsWideWrite(long keys) => keys > 1 || (keys > 0 && IsFull);

    /// <summary>Registers the gates' metrics.</summary>
    public void AddTo(Meter meter) => meter.CreateObservableGauge(
        "keelson_unsent_answer_bytes", () => responses.Capacity - responses.Free, null,
        "Memory of responses that are being written or that clients have not read yet.");

    /// <summary>Admits a request with a response of this size; null when too many wait already.</summary>
    public async ValueTask<IDisposable?> EnterWideAsync(ResponseSize size, CancellationToken cancellation)
    {
        if (size.Bytes > SmallBytesMax)
        {
            return await responses.EnterAsync(size.Bytes * CopiesOfResponse, cancellation);
        }

        // Small responses may exceed the budget while others wait, up to twice its size in total.
        return size.Bytes == 0 || responses.Free > -responses.Capacity ? NoTurn.Instance : null;
    }

    /// <summary>
    /// A response that will be streamed asks for little more than half the budget, to build its outline. If it asked
    /// for all, it would wait for the slowest client to finish, and so would every request behind it.
    /// </summary>
    public ValueTask<IDisposable?> EnterWideAsync(
        ResponseSize size, IBufferWriter<byte> response, CancellationToken cancellation)
    {
        if (size.Bytes >= OutlinedBytesMin && new LongMessage(response, this).IsStreamed)
        {
            size = size with { Bytes = Math.Min(size.Bytes, (responses.Capacity / 2 / CopiesOfResponse) + 1) };
        }

        return EnterWideAsync(size, cancellation);
    }

    /// <summary>
    /// A slot to measure or read this many keys, to be released right afterwards; null when too many wait already.
    /// </summary>
    /// <param name="isPatient">Whether it waits however many others do.</param>
    public ValueTask<IDisposable?> EnterLongAsync(
        string client, long keys, CancellationToken cancellation, bool isPatient = false) => keys > NarrowKeysMax
            ? _long.EnterAsync(client, cancellation, isPatient)
            : new ValueTask<IDisposable?>(NoTurn.Instance);

    /// <summary>Admits a watch's events however many wait, since those cannot be refused.</summary>
    public async ValueTask<IDisposable> EnterPatientlyAsync(long bytes, CancellationToken cancellation)
    {
        while (true)
        {
            if (await EnterWideAsync(new ResponseSize(bytes, IsExact: true), cancellation) is { } turn)
            {
                return turn;
            }

            await Task.Delay(RetryDelays.UntilReady, cancellation);
        }
    }

    /// <summary>Reads each part of a long response in a slot of its own, on the thread pool.</summary>
    public async IAsyncEnumerable<ProtoBuffer> InTurnsAsync(
        IEnumerable<ProtoBuffer> parts, string client, [EnumeratorCancellation] CancellationToken cancellation)
    {
        using IEnumerator<ProtoBuffer> reading = parts.GetEnumerator();
        while (true)
        {
            await Task.Yield();
            cancellation.ThrowIfCancellationRequested();
            // A response that has begun cannot be refused, so it goes on without a slot if too many wait.
            using (await _long.EnterAsync(client, cancellation))
            {
                if (!reading.MoveNext())
                {
                    yield break;
                }
            }

            yield return reading.Current;
        }
    }

    /// <summary>A slot for a full scan of the revision history; null when too many wait already.</summary>
    public ValueTask<IDisposable?> EnterWholeAsync(CancellationToken cancellation) =>
        _whole.EnterAsync(1, cancellation);

    private sealed class NoTurn : IDisposable
    {
        public static readonly NoTurn Instance = new();

        public void Dispose()
        {
        }
    }
}
