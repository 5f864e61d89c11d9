using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using Keelson.Base.Identity;
using Keelson.Store.CatchUp;

namespace Keelson.StoreServer.CatchUp;

/// <summary>
/// One message of a state transfer. The receiver requests each piece, which controls the speed
/// (docs/formats/catch-up.md).
/// </summary>
internal sealed record StateMessage
{
    public const int KindOffset = 0;
    public const int FromOffset = 8;
    public const int ToOffset = 16;
    public const int TransferOffset = 24;
    public const int NumberOffset = 32;
    public const int HeaderBytes = 40;

    public required StateMessageKind Kind { get; init; }

    public required MemberId From { get; init; }

    public required MemberId To { get; init; }

    /// <summary>A random number that the receiver chose.</summary>
    public required ulong Transfer { get; init; }

    /// <summary>Which piece, from 0.</summary>
    public required long Number { get; init; }

    /// <summary>In a request for piece 0: the position that the receiver has reached.</summary>
    public StatePosition Held { get; init; }

    /// <summary>Piece: its bytes.</summary>
    public ReadOnlyMemory<byte> Piece { get; init; }

    /// <summary>Bytes of the message.</summary>
    public int Size => HeaderBytes + (Kind == StateMessageKind.Request ? StatePosition.EncodedBytes : Piece.Length);

    /// <summary>Writes <see cref="Size"/> bytes.</summary>
    public int Write(Span<byte> bytes)
    {
        bytes[..HeaderBytes].Clear();
        bytes[KindOffset] = (byte)Kind;
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[FromOffset..], From.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[ToOffset..], To.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[TransferOffset..], Transfer);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[NumberOffset..], Number);
        if (Kind == StateMessageKind.Request)
        {
            Held.Write(bytes[HeaderBytes..]);
        }
        else
        {
            Piece.Span.CopyTo(bytes[HeaderBytes..]);
        }

        return Size;
    }

    /// <summary>False for bytes that are no message; a piece is not copied.</summary>
    public static bool TryRead(ReadOnlyMemory<byte> bytes, [NotNullWhen(true)] out StateMessage? message)
    {
        message = null;
        if (bytes.Length < HeaderBytes)
        {
            return false;
        }

        ReadOnlySpan<byte> span = bytes.Span;
        var kind = (StateMessageKind)span[KindOffset];
        int bodyBytes = bytes.Length - HeaderBytes;
        bool fits = kind switch
        {
            StateMessageKind.Request => bodyBytes == StatePosition.EncodedBytes,
            StateMessageKind.Piece => bodyBytes > 0,
            StateMessageKind.Gone or StateMessageKind.Damaged => bodyBytes == 0,
            _ => false,
        };
        if (fits)
        {
            message = new StateMessage
            {
                Kind = kind,
                From = new MemberId(BinaryPrimitives.ReadUInt64LittleEndian(span[FromOffset..])),
                To = new MemberId(BinaryPrimitives.ReadUInt64LittleEndian(span[ToOffset..])),
                Transfer = BinaryPrimitives.ReadUInt64LittleEndian(span[TransferOffset..]),
                Number = BinaryPrimitives.ReadInt64LittleEndian(span[NumberOffset..]),
                Held = kind == StateMessageKind.Request ? StatePosition.Read(span[HeaderBytes..]) : StatePosition.Start,
                Piece = kind == StateMessageKind.Piece ? bytes[HeaderBytes..] : default,
            };
        }

        return fits;
    }
}
