using Keelson.Base.Codec;

namespace Keelson.Store.Host.Backups;

/// <summary>
/// Encrypts the pieces that a store wrote into its own timeline before it had a key. Each is replaced as a whole, from
/// the newest to the oldest, so the oldest tells whether any is left.
/// </summary>
internal sealed class PlainPieces
{
    private Stack<PieceName> _left = [];

    /// <summary>Whether a timeline has pieces that anybody can read.</summary>
    public static bool AreIn(IBackupTarget target, TimelineListing timeline)
    {
        var plain = new PooledBuffer();
        bool isReadable = timeline.Pieces.FirstOrDefault() is { } oldest
            && new PieceFiles(target, timeline.Name, PieceCipher.Of(null)).Read(oldest, plain) is null;
        plain.Release();
        return isReadable;
    }

    public void Plan(PieceFiles files, TimelineListing timeline) =>
        _left = files.Cipher.KeyId != 0 && AreIn(files.Target, timeline) ? new(timeline.Pieces) : [];

    /// <summary>Looks at one piece; false if none is left.</summary>
    public bool TryEncrypt(PieceFiles files)
    {
        if (!_left.TryPeek(out PieceName? piece))
        {
            return false;
        }

        var plain = new PooledBuffer();
        if ((files with { Cipher = PieceCipher.Of(null) }).Read(piece, plain) is null)
        {
            files.Write(piece, plain.Written);
        }

        plain.Release();
        _left.Pop();
        return true;
    }
}
