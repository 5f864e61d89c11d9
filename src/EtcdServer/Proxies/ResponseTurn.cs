using System.Buffers.Binary;
using System.IO.Pipelines;
using Keelson.Etcd.Client;
using Keelson.Rpc.Framing;
using Keelson.StoreServer.Serving;

namespace Keelson.EtcdServer.Proxies;

/// <summary>
/// The memory for a member's response to one forwarded call. gRPC's client reads a message as a whole, so the wait for
/// that memory happens below it: after the message's length has arrived, while flow control holds the rest back.
/// </summary>
internal sealed class ResponseTurn : IDisposable
{
    private static readonly AsyncLocal<ResponseTurn?> Current = new();

    private readonly ReadGates _gates;
    private readonly Lock _lock = new();
    private IDisposable? _memory;
    private bool _hasEnded;

    private ResponseTurn(ReadGates gates) => _gates = gates;

    /// <summary>Applies to the unary calls that the calling method makes until it ends.</summary>
    public static ResponseTurn Begin(ReadGates gates) => Current.Value = new ResponseTurn(gates);

    /// <summary>A response that waits holds its stream's window, so that is the smallest that HTTP/2 has.</summary>
    public static EtcdChannelOptions ApplyTo(EtcdChannelOptions members) => members with
    {
        Intercept = static transport => new AdmittingHandler(transport),
        StreamWindowBytes = ushort.MaxValue,
    };

    public void Dispose()
    {
        lock (_lock)
        {
            _hasEnded = true;
            _memory?.Dispose();
        }
    }

    private async Task<HttpContent> AdmitAsync(HttpContent content, CancellationToken cancellation)
    {
        var body = PipeReader.Create(await content.ReadAsStreamAsync(cancellation));
        ReadOnlySequence<byte> first = (await body.ReadAtLeastAsync(FrameReader.PrefixBytes, cancellation)).Buffer;
        uint length = first.Length < FrameReader.PrefixBytes
            ? 0
            : BinaryPrimitives.ReadUInt32BigEndian(first.Slice(1, sizeof(uint)).ToArray());
        body.AdvanceTo(first.Start);
        // A call that is repeated must not wait for the memory of its own former attempt.
        Hold(null);
        // The member may have applied a write, so its response cannot be refused.
        Hold(await _gates.EnterPatientlyAsync(length, cancellation));
        return new StreamContent(body.AsStream()) { Headers = { ContentType = content.Headers.ContentType } };
    }

    /// <summary>A call that was cancelled may have ended before its response is admitted.</summary>
    private void Hold(IDisposable? memory)
    {
        lock (_lock)
        {
            (_hasEnded ? memory : _memory)?.Dispose();
            _memory = memory;
        }
    }

    private sealed class AdmittingHandler(HttpMessageHandler transport) : DelegatingHandler(transport)
    {
        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            HttpResponseMessage response = await base.SendAsync(request, cancellationToken);
            try
            {
                if (Current.Value is { } turn)
                {
                    response.Content = await turn.AdmitAsync(response.Content, cancellationToken);
                }

                return response;
            }
            catch
            {
                response.Dispose();
                throw;
            }
        }
    }
}
