using System.Text;
using Keelson.Base.Codec;

namespace Keelson.StoreServer.Membership;

/// <summary>The word that tells a damaged note from an intact one.</summary>
internal static class NoteChecksum
{
    public static string Of(params ReadOnlySpan<string> lines) =>
        $"{Crc32C.Compute(Encoding.UTF8.GetBytes(string.Join('\n', lines))):x8}";
}
