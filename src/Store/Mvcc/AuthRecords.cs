using System.Buffers.Binary;
using Keelson.Base.Codec;
using Keelson.Store.Tree;

namespace Keelson.Store.Mvcc;

/// <summary>
/// Stores users and roles as settings (docs/formats/batch.md). One that exceeds the size limit of a setting is split
/// into pieces, and its own setting holds only their count. Older programs that do not know pieces read that as a user
/// or role without permissions.
/// </summary>
internal static class AuthRecords
{
    /// <summary>This field has the same number in authpb.User and authpb.Role.</summary>
    private const int NameField = 1;

    /// <summary>A field number that etcd does not use.</summary>
    private const int PiecesField = 100;

    /// <summary>The prefix of a piece's name. The name of its setting and the piece's number follow.</summary>
    public static ReadOnlySpan<byte> Pieces => "auth/piece/"u8;

    /// <summary>Whether the name is short enough for the part that cannot be split to fit in one setting.</summary>
    public static bool CanWrite(ReadOnlySpan<byte> setting, byte[]? record) =>
        !IsInPieces(record) || EncodePlaceholder(setting, int.MaxValue).Length <= TreeEntry.PayloadBytesMax;

    private static bool IsInPieces(byte[]? record) => record?.Length > TreeEntry.PayloadBytesMax;

    /// <summary>Adds a user or role to a Settings request.</summary>
    /// <param name="setting">The setting's name, including its prefix.</param>
    /// <param name="record">Null to remove it.</param>
    /// <param name="pieces">The names of all existing pieces.</param>
    public static void Write(
        ProtoBuffer request, ReadOnlySpan<byte> setting, byte[]? record, IEnumerable<byte[]> pieces)
    {
        foreach (byte[] old in pieces)
        {
            if (IsPieceOf(setting, old))
            {
                SettingsApplier.Write(request, old, null);
            }
        }

        if (!IsInPieces(record))
        {
            SettingsApplier.Write(request, setting, record);
            return;
        }

        int count = 0;
        for (int start = 0; start < record!.Length; start += TreeEntry.PayloadBytesMax, count++)
        {
            int end = Math.Min(record.Length, start + TreeEntry.PayloadBytesMax);
            SettingsApplier.Write(request, NameOf(setting, count), record[start..end]);
        }

        SettingsApplier.Write(request, setting, EncodePlaceholder(setting, count));
    }

    /// <summary>The settings with whole users and roles in place of pieces.</summary>
    /// <param name="settings">All of <see cref="AuthSettings.Prefix"/>, in order of their names.</param>
    public static IEnumerable<(byte[] Name, byte[] Value)> Join(IEnumerable<(byte[] Name, byte[] Value)> settings)
    {
        List<(byte[] Name, byte[] Value)> pieces = [];
        foreach ((byte[] name, byte[] value) in settings)
        {
            if (name.AsSpan().StartsWith(Pieces))
            {
                pieces.Add((name, value));
                continue;
            }

            // Pieces sort by their numbers. An older program may have overwritten the user or role since.
            byte[][] own = [.. pieces.Where(piece => IsPieceOf(name, piece.Name)).Select(static piece => piece.Value)];
            bool isJoined = own.Length > 0 && value.AsSpan().SequenceEqual(EncodePlaceholder(name, own.Length));
            yield return (name, isJoined ? [.. own.SelectMany(static piece => piece)] : value);
        }
    }

    private static byte[] NameOf(ReadOnlySpan<byte> setting, int piece)
    {
        byte[] name = [.. Pieces, .. setting, 0, 0, 0, 0];
        BinaryPrimitives.WriteInt32BigEndian(name.AsSpan(^sizeof(int)..), piece);
        return name;
    }

    private static bool IsPieceOf(ReadOnlySpan<byte> setting, ReadOnlySpan<byte> piece) =>
        piece.Length == Pieces.Length + setting.Length + sizeof(int) && piece[Pieces.Length..].StartsWith(setting);

    /// <summary>The placeholder for a user or role that is stored in pieces: its name and their count.</summary>
    private static byte[] EncodePlaceholder(ReadOnlySpan<byte> setting, int count)
    {
        int prefix = setting.StartsWith(AuthSettings.Users) ? AuthSettings.Users.Length : AuthSettings.Roles.Length;
        var record = new ProtoBuffer();
        record.Bytes(NameField, setting[prefix..]);
        record.UInt64(PiecesField, (ulong)count);
        byte[] bytes = record.Written.ToArray();
        record.Release();
        return bytes;
    }
}
