using System.Buffers.Binary;
using Keelson.Base.Codec;
using Keelson.Fuzz.Driver;
using Keelson.Rpc.Server;
using Keelson.Rpc.Server.Connections;
using Keelson.Rpc.Server.Headers;
using Keelson.Rpc.Server.Http2;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http.Features;

namespace Keelson.Fuzz.Targets;

/// <summary>
/// What a client sends on an HTTP/2 connection. The connection ends without an exception, and what the server has sent
/// are whole frames with headers that can be read.
/// </summary>
internal sealed class Http2Target : FuzzTarget
{
    /// <summary>A connection's own objects, and a few of its streams.</summary>
    private const int ConnectionBytes = 256 << 10;

    private static readonly HttpServerOptions Options = new()
    {
        Listen = [],
        StreamsPerConnectionMax = 8,
        StreamWindowBytes = 4096,
        ConnectionWindowBytes = 1 << 16,
    };

    private static readonly BlockPool Blocks = new(0, Options.UnsentAnswers);

    public override string Name => "http2";

    public override int SmokeInputs => 3750;

    private static ReadOnlySpan<byte> Preface => "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8;

    public override long AllocatedBytesMax(FuzzInput input) => ConnectionBytes + (4 * base.AllocatedBytesMax(input));

    public override Func<bool> Prepare(FuzzInput input)
    {
        byte[] frames = input.Parts[0];
        return () =>
        {
            using var transport = new Recording([.. Preface, .. frames]);
            using var memory = new ConnectionMemory(Blocks, observer: null);
            var context = new DefaultConnectionContext();
            context.Features.Set<IMemoryPoolFeature>(memory);
            var connection = new Http2Connection(
                context, transport, Options, served => new Http2Stream<IFeatureCollection>(served, Echo.Instance));
            Task running = connection.RunAsync(default);
            FuzzViolationException.Require(running.Wait(TimeSpan.FromSeconds(10)), "the connection does not end");
            return EndsWithoutError(transport.Sent);
        };
    }

    protected override IReadOnlyList<FuzzInput> CreateCorpus() =>
    [
        new FuzzInput(Frame(4, 0, 0, [0, 4, 0, 0, 0, 9, 0, 5, 0, 0, 64, 0])),
        new FuzzInput([.. Head(1, 5)]),
        new FuzzInput([.. Head(1, 4), .. Frame(0, 1, 1, new byte[300]), .. Head(3, 5), .. Frame(6, 0, 0, new byte[8])]),
        new FuzzInput([.. Head(1, 0), .. Frame(9, 4, 1, [0x40, 1, 97, 1, 49]), .. Frame(3, 0, 1, [0, 0, 0, 8])]),
        new FuzzInput([.. Head(1, 4), .. Frame(8, 0, 1, [0, 0, 1, 0]), .. Frame(8, 0, 0, [0, 0, 1, 0])]),
    ];

    /// <summary>POST / with a known :authority.</summary>
    private static byte[] Head(int stream, byte flags) =>
        Frame(1, flags, stream, [0x83, 0x86, 0x84, 0x41, 0x8c, .. Convert.FromHexString("f1e3c2e5f23a6ba0ab90f4ff")]);

    private static byte[] Frame(byte type, byte flags, int stream, byte[] payload)
    {
        var frame = new byte[FrameHeader.Bytes + payload.Length];
        new FrameHeader(payload.Length, (FrameType)type, (FrameFlags)flags, stream).Write(frame);
        payload.CopyTo(frame, FrameHeader.Bytes);
        return frame;
    }

    private static bool EndsWithoutError(ReadOnlySpan<byte> sent)
    {
        var headers = new HeaderDecoder();
        int error = 0;
        while (!sent.IsEmpty)
        {
            FuzzViolationException.Require(sent.Length >= FrameHeader.Bytes, "half a frame's header");
            var frame = FrameHeader.Read(sent);
            FuzzViolationException.Require(sent.Length - FrameHeader.Bytes >= frame.Length, "half a frame");
            ReadOnlySpan<byte> payload = sent.Slice(FrameHeader.Bytes, frame.Length);
            if (frame.Type == FrameType.Headers)
            {
                headers.Decode(payload, new RequestHead { BytesMax = 1 << 20 });
            }

            if (frame.Type == FrameType.GoAway)
            {
                error = BinaryPrimitives.ReadInt32BigEndian(payload[4..]);
            }

            sent = sent[(FrameHeader.Bytes + frame.Length)..];
        }

        return error == 0;
    }

    /// <summary>Answers at once with what has arrived of the request.</summary>
    private sealed class Echo : IHttpApplication<IFeatureCollection>, IBriefApplication
    {
        public static readonly Echo Instance = new();

        public bool IsBrief(string target, bool isComplete) => true;

        public IFeatureCollection CreateContext(IFeatureCollection contextFeatures) => contextFeatures;

        public void DisposeContext(IFeatureCollection context, Exception? exception)
        {
        }

        public Task ProcessRequestAsync(IFeatureCollection context)
        {
            System.IO.Pipelines.PipeReader body = context.GetRequiredFeature<IRequestBodyPipeFeature>().Reader;
            if (body.TryRead(out System.IO.Pipelines.ReadResult read))
            {
                System.IO.Pipelines.PipeWriter response =
                    context.GetRequiredFeature<IHttpResponseBodyFeature>().Writer;
                foreach (ReadOnlyMemory<byte> part in read.Buffer)
                {
                    part.CopyTo(response.GetMemory(part.Length));
                    response.Advance(part.Length);
                }

                body.AdvanceTo(read.Buffer.End);
            }

            return Task.CompletedTask;
        }
    }

    /// <summary>Gives the client's bytes in pieces, then the end; keeps what the server writes.</summary>
    private sealed class Recording(byte[] input) : Stream
    {
        private const int PieceBytes = 700;

        private readonly PooledBuffer _sent = new();
        private int _read;

        public ReadOnlySpan<byte> Sent => _sent.Written;

        public override bool CanRead => true;

        public override bool CanSeek => false;

        public override bool CanWrite => true;

        public override long Length => throw new NotSupportedException();

        public override long Position { get => _read; set => throw new NotSupportedException(); }

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            int count = Math.Min(Math.Min(buffer.Length, PieceBytes), input.Length - _read);
            input.AsMemory(_read, count).CopyTo(buffer);
            _read += count;
            return new ValueTask<int>(count);
        }

        public override ValueTask WriteAsync(
            ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            buffer.Span.CopyTo(_sent.GetSpan(buffer.Length));
            _sent.Advance(buffer.Length);
            return default;
        }

        public override void Flush()
        {
        }

        public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();

        public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();
    }
}
