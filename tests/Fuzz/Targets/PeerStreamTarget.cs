using System.Buffers.Binary;
using Google.Protobuf;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Fuzz.Driver;
using Keelson.Raft.Messages;
using Keelson.Rpc;
using Keelson.StoreServer.CatchUp;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Peers;

namespace Keelson.Fuzz.Targets;

/// <summary>
/// The stream between members: a handshake and further messages in frames. It can end between frames, within a frame,
/// or with invalid data.
/// </summary>
internal sealed class PeerStreamTarget : FuzzTarget
{
    private const int MessageBytesMax = 1 << 24;
    private static readonly ClusterId Cluster = new(0xC1);
    private static readonly MemberId Self = new(1);

    public override string Name => "peerstream";

    public override int SmokeInputs => 7500;

    /// <summary>
    /// Includes the reader's buffer, and the first part of a frame that announces more data than arrives.
    /// </summary>
    public override long AllocatedBytesMax(FuzzInput input) => (2 << 20) + base.AllocatedBytesMax(input);

    public override bool TryReseal(byte[][] parts)
    {
        Span<byte> rest = parts[0];
        while (rest.Length >= PeerFrameLayout.HeaderBytes)
        {
            int length = BinaryPrimitives.ReadInt32LittleEndian(rest);
            if (length < 0 || length > rest.Length - PeerFrameLayout.HeaderBytes)
            {
                break;
            }

            Span<byte> frame = rest[..(PeerFrameLayout.HeaderBytes + length)];
            BinaryPrimitives.WriteUInt32LittleEndian(
                frame[PeerFrameLayout.PayloadChecksumOffset..], Crc32C.Compute(frame[PeerFrameLayout.HeaderBytes..]));
            BinaryPrimitives.WriteUInt32LittleEndian(
                frame[PeerFrameLayout.HeaderChecksumOffset..],
                Crc32C.Compute(frame[..PeerFrameLayout.HeaderChecksumOffset]));
            rest = rest[frame.Length..];
        }

        return true;
    }

    public override Func<bool> Prepare(FuzzInput input)
    {
        byte[] bytes = input.Parts[0];
        return () =>
        {
            try
            {
                return ReadAll(bytes);
            }
            catch (Exception exception) when (exception is PeerProtocolException or EndOfStreamException)
            {
                return false;
            }
        };
    }

    protected override IReadOnlyList<FuzzInput> CreateCorpus()
    {
        var hello = new PeerHello(PeerFrameLayout.ProtocolVersion, PeerLane.Bulk, Cluster, new MemberId(2), Self);
        byte[] greeting = PeerFrame.Encode(PeerFrameKind.Hello, hello.Encode());
        byte[] welcome = new HelloResponse(1, PeerRefusal.None, Cluster, Self).Encode();
        byte[] refusal = new HelloResponse(1, PeerRefusal.Cluster, Cluster, Self).Encode();
        byte[] ping = PeerFrame.EncodeStamp(PeerFrameKind.Ping, 77);
        byte[] pong = PeerFrame.EncodeStamp(PeerFrameKind.Pong, 77);
        byte[] asking = PeerFrame.Encode(PeerFrameKind.Hello, new PeerHello(
            PeerFrameLayout.ProtocolVersion, PeerLane.Request, default, default, default)
        { Urls = "http://127.0.0.1:2380" }.Encode());
        var wish = new MemberAddRequest { PeerURLs = { "http://127.0.0.1:2380", "http://[::1]:2380" } };
        byte[] addition = new PeerRequest(PeerRequestKind.MemberAdd, wish.ToByteArray()).Encode();
        byte[] members = new PeerResponse(RpcStatus.OK, new LogIndex(3), wish.ToByteArray()).Encode();
        return
        [
            new FuzzInput([.. greeting, .. ping, .. Sample(3), .. ping, .. Sample(70_000)]),
            new FuzzInput([.. greeting, .. Sample(0), .. Sample(1), .. Sample(2)]),
            new FuzzInput([.. welcome, .. pong, .. pong]),
            new FuzzInput(refusal),
            new FuzzInput([.. greeting, .. Sample(StateMessageKind.Request), .. Sample(StateMessageKind.Piece)]),
            new FuzzInput([.. asking, .. addition]),
            new FuzzInput([.. welcome, .. members]),
            new FuzzInput([.. welcome, .. PeerResponse.Of(EtcdErrors.NotLeader).Encode()]),
        ];
    }

    // All bytes are available, so no read waits.
    private static bool ReadAll(byte[] bytes)
    {
        using var stream = new MemoryStream(bytes);
        var reader = new PeerFrameReader(stream) { PayloadBytesMax = 4096 };
        int taken = 0;
        while (reader.ReadAsync(CancellationToken.None).AsTask().GetAwaiter().GetResult() is { } frame)
        {
            FuzzViolationException.Require(frame.Payload.Length <= reader.PayloadBytesMax, "a frame above the limit");
            taken += PeerFrameLayout.HeaderBytes + frame.Payload.Length;
            Take(frame);
            reader.PayloadBytesMax = MessageBytesMax;
        }

        FuzzViolationException.Require(taken == bytes.Length && reader.Received == taken, "bytes were passed over");
        return taken > 0;
    }

    private static void Take(PeerFrame frame)
    {
        if (PeerHello.TryRead(frame, out PeerHello hello))
        {
            bool isRight = hello.Cluster == Cluster && hello.To == Self && hello.From != Self;
            bool isAsking = hello is { Lane: PeerLane.Request, Cluster.Value: 0, To.Value: 0 };
            FuzzViolationException.Require(
                hello.Validate(Cluster, Self) != PeerRefusal.None || isRight || isAsking, "a stranger is welcome");
        }
        else if (HelloResponse.TryRead(frame, out HelloResponse reply))
        {
            FuzzViolationException.Require(
                (frame.Kind == PeerFrameKind.Welcome) == (reply.Refusal == PeerRefusal.None), "an odd answer");
        }
        else if (PeerRequest.TryRead(frame, out PeerRequest request))
        {
            MemberRequests.Read(request, DateTimeOffset.UnixEpoch);
        }
        else if (PeerResponse.TryRead(frame, out PeerResponse response))
        {
            FuzzViolationException.Require(
                response.Status.IsOK || response.Message.IsEmpty, "a message behind an error");
        }
        else if (frame.Kind == PeerFrameKind.Message)
        {
            MessageCodec.TryRead(frame.Payload, out _);
        }
        else if (frame.Kind == PeerFrameKind.State && StateMessage.TryRead(frame.Payload, out StateMessage? state))
        {
            FuzzViolationException.Require(state.Size == frame.Payload.Length, "a message of another size");
        }
    }

    private static byte[] Sample(StateMessageKind kind)
    {
        var message = new StateMessage
        {
            Kind = kind,
            From = new MemberId(2),
            To = Self,
            Transfer = 5,
            Number = 1,
            Piece = kind == StateMessageKind.Piece ? new byte[100] : default,
        };
        var payload = new byte[message.Size];
        message.Write(payload);
        return PeerFrame.Encode(PeerFrameKind.State, payload);
    }

    private static byte[] Sample(int bytes)
    {
        var message = new Message
        {
            Kind = MessageKind.Forward,
            From = new MemberId(2),
            To = Self,
            Term = new Term(4),
            Round = 1,
            Incarnation = 9,
            Entries = [new Raft.Log.Entry(default, default, Raft.Log.EntryKind.Normal, new byte[bytes])],
        };
        var payload = new byte[MessageCodec.Size(message)];
        MessageCodec.Write(message, payload);
        return PeerFrame.Encode(PeerFrameKind.Message, payload);
    }
}
