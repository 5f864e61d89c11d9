using System.Text;
using Keelson.Base.Identity;
using Keelson.Etcd;

namespace Keelson.EtcdServer.Mirroring;

/// <summary>
/// How far a mirror has come. It is a key at the target, written in the same transactions as what it describes, so that
/// an interrupted mirror goes on where it stopped.
/// </summary>
/// <param name="Revision">The revision of the source whose content the target has, or will have.</param>
/// <param name="IsCopied">False while the keys that existed at the beginning are being copied.</param>
internal sealed record MirrorPosition(Revision Revision, bool IsCopied)
{
    private const string Copied = "copied";
    private const string Copying = "copying";

    /// <summary>Keys with this prefix are never copied: they are the positions of other mirrors.</summary>
    private static readonly byte[] Folder = Encoding.UTF8.GetBytes("keelson/mirror/");

    /// <summary>The positions of all mirrors that write to a store.</summary>
    public static KeyBounds All => KeyBounds.Prefix(Folder);

    /// <summary>
    /// Mirrors of other sources or prefixes have other positions, and so have those that put the same keys elsewhere.
    /// </summary>
    public static byte[] KeyOf(ClusterId source, MirrorKeys keys)
    {
        ReadOnlySpan<byte> prefix = keys.Prefix.Span;
        ReadOnlySpan<byte> target = keys.TargetPrefix.Span;
        return target.SequenceEqual(prefix)
            ? [.. Folder, .. Encoding.UTF8.GetBytes($"{source}/"), .. prefix]
            : [.. Folder, .. Encoding.UTF8.GetBytes($"{source}:{prefix.Length}:"), .. prefix, .. target];
    }

    public static bool IsKey(ReadOnlyMemory<byte> key) => key.Span.StartsWith(Folder);

    /// <summary>Null if the text is not a position.</summary>
    public static MirrorPosition? Parse(ReadOnlySpan<byte> text)
    {
        string[] words = Encoding.UTF8.GetString(text).Split(' ');
        return words is [Copied or Copying, var number]
            && long.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out long revision)
            ? new MirrorPosition(new Revision(revision), words[0] == Copied)
            : null;
    }

    public byte[] ToBytes() => Encoding.UTF8.GetBytes($"{(IsCopied ? Copied : Copying)} {Revision}");
}
