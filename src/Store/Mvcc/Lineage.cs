using System.Buffers.Binary;
using System.Text;
using Keelson.Base.Codec;

namespace Keelson.Store.Mvcc;

/// <summary>
/// The generations of a cluster through which this state has passed. Each adds a mark to the settings, and backups
/// carry the marks along. So a restored cluster can prove from which cluster it descends.
/// </summary>
internal static class Lineage
{
    private const int MarkBytes = 2 * sizeof(long);

    public static ReadOnlySpan<byte> Prefix => "lineage/"u8;

    /// <summary>Adds marks to a request for settings. Writing a mark again changes nothing.</summary>
    public static void Write(ProtoBuffer settings, IEnumerable<LineageMark> marks)
    {
        foreach (LineageMark mark in marks)
        {
            SettingsApplier.Write(settings, [.. Prefix, .. Encoding.ASCII.GetBytes($"{mark.Id:x16}")], Encode([mark]));
        }
    }

    /// <summary>Picks the marks out of some settings.</summary>
    public static LineageMark[] Find(IEnumerable<(byte[] Name, byte[] Value)> settings) =>
    [
        .. settings.Where(static setting => setting.Name.AsSpan().StartsWith(Prefix))
            .SelectMany(static setting => Decode(setting.Value)),
    ];

    public static byte[] Encode(IReadOnlyList<LineageMark> marks)
    {
        var bytes = new byte[marks.Count * MarkBytes];
        for (int number = 0; number < marks.Count; number++)
        {
            Span<byte> mark = bytes.AsSpan(number * MarkBytes);
            BinaryPrimitives.WriteUInt64BigEndian(mark, marks[number].Id);
            BinaryPrimitives.WriteInt64BigEndian(mark[sizeof(ulong)..], marks[number].Began);
        }

        return bytes;
    }

    public static LineageMark[] Decode(ReadOnlySpan<byte> bytes)
    {
        var marks = new LineageMark[bytes.Length / MarkBytes];
        for (int number = 0; number < marks.Length; number++)
        {
            ReadOnlySpan<byte> mark = bytes[(number * MarkBytes)..];
            marks[number] = new LineageMark(
                BinaryPrimitives.ReadUInt64BigEndian(mark), BinaryPrimitives.ReadInt64BigEndian(mark[sizeof(ulong)..]));
        }

        return marks;
    }
}
