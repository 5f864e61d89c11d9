using System.Numerics;

namespace Keelson.Objects.Tables;

/// <summary>
/// For each place in an object, the JSON object or array that was last converted there, and its protobuf. Neighbours in
/// a list mostly come from one template, and successive states of an object differ in a few fields, so most parts need
/// only be compared and copied. One thread at a time.
/// </summary>
/// <remarks>
/// A part ends with its closing bracket. Text that begins with the same bytes therefore begins with the same value, and
/// a match needs neither a search for the value's end nor a hash.
/// </remarks>
internal sealed class RecentParts
{
    /// <summary>An instance forgets all its parts when they would take more memory.</summary>
    public const int BytesMax = 1 << 20;

    /// <summary>For both encodings. A longer part is not kept, but those inside it may be.</summary>
    private const int PartBytesMax = 16 << 10;

    private const int SlotBits = 10;

    /// <summary>A place that has missed this often in a row keeps only one part in as many, until it matches.</summary>
    private const int MissesMax = 8;

    private static readonly RecentParts[] Shared = [.. Enumerable.Range(0, 8).Select(static _ => new RecentParts())];

    private int _isTaken;

    /// <summary>The memory that the parts take.</summary>
    public int Bytes { get; private set; }

    private KeptPart[] Slots => field ??= new KeptPart[1 << SlotBits];

    /// <summary>A thread always gets the same instance, or null while another thread uses that.</summary>
    public static RecentParts? TryTake()
    {
        RecentParts parts = Shared[Environment.CurrentManagedThreadId % Shared.Length];
        return Interlocked.Exchange(ref parts._isTaken, 1) == 0 ? parts : null;
    }

    /// <summary>The place of a field or an item. Places that collide only cost a conversion.</summary>
    public static uint PlaceBelow(uint place, int index) =>
        unchecked((BitOperations.RotateLeft(place, 13) + (uint)index + 1) * 0x9E3779B1);

    /// <summary>Ends the use that <see cref="TryTake"/> began.</summary>
    public void GiveBack() => Volatile.Write(ref _isTaken, 0);

    /// <summary>The length of the known part with which the JSON begins; 0 if there is none.</summary>
    public int Match(uint place, ConversionField field, ReadOnlySpan<byte> json, out ReadOnlySpan<byte> protobuf)
    {
        ref KeptPart part = ref SlotOf(place);
        if (part.Field != field || !json.StartsWith(part.Buffer.AsSpan(0, part.JsonLength)))
        {
            protobuf = [];
            return 0;
        }

        part.Misses = 0;
        protobuf = part.Buffer.AsSpan(part.JsonLength, part.ProtobufLength);
        return part.JsonLength;
    }

    /// <summary>Offers the part that <see cref="Match"/> did not know.</summary>
    public void Keep(uint place, ConversionField field, ReadOnlySpan<byte> json, ReadOnlySpan<byte> protobuf)
    {
        int length = json.Length + protobuf.Length;
        ref KeptPart part = ref SlotOf(place);
        part.Misses++;
        if (length > PartBytesMax || (part.Misses > MissesMax && part.Misses % MissesMax != 0))
        {
            part.Field = null;
            return;
        }

        if (part.Buffer is null || part.Buffer.Length < length)
        {
            Enlarge(ref part, (int)BitOperations.RoundUpToPowerOf2((uint)length));
        }

        json.CopyTo(part.Buffer);
        protobuf.CopyTo(part.Buffer.AsSpan(json.Length));
        (part.Field, part.JsonLength, part.ProtobufLength) = (field, json.Length, protobuf.Length);
    }

    private ref KeptPart SlotOf(uint place) => ref Slots[place >> (32 - SlotBits)];

    private void Enlarge(ref KeptPart part, int length)
    {
        Bytes += length - (part.Buffer?.Length ?? 0);
        if (Bytes > BytesMax)
        {
            Array.Clear(Slots);
            Bytes = length;
        }

        part.Buffer = new byte[length];
    }

    private struct KeptPart
    {
        public ConversionField? Field;

        /// <summary>The JSON, followed by the protobuf.</summary>
        public byte[]? Buffer;
        public int JsonLength;
        public int ProtobufLength;
        public long Misses;
    }
}
