using Keelson.Base.Codec;
using Keelson.Store.Host.Snapshots;

namespace Keelson.Store.Host.Backups;

/// <summary>Writes a whole state part by part. A part that the target refuses is offered again.</summary>
/// <param name="source">Is disposed with this.</param>
internal sealed class BaseUpload(BackupContext context, PieceFiles files, StateSource source) : IDisposable
{
    private readonly ProtoBuffer _part = new();

    /// <summary>The name of the next part; in the end, that of the base.</summary>
    public PieceName Name { get; private set; } = new(
        source.State.AppliedIndex.Value, context.Clock.Now, source.State.Revision.Value, source.State.ChainHash)
    {
        Kind = PieceKind.Part,
    };

    public ulong KeyId => files.Cipher.KeyId;

    /// <summary>Whether a step has failed at the target, so that it can be repeated.</summary>
    public bool HasUnsentPart { get; private set; }

    /// <summary>Writes one part; true after the last.</summary>
    public bool Step()
    {
        if (!HasUnsentPart)
        {
            Fill();
            HasUnsentPart = true;
        }

        files.Write(Name, _part.Written);
        HasUnsentPart = false;
        if (Name.Kind == PieceKind.Base)
        {
            return true;
        }

        Name = Name with { Number = Name.Number + 1 };
        return false;
    }

    public void Dispose()
    {
        source.Dispose();
        _part.Release();
    }

    private void Fill()
    {
        _part.Clear();
        if (Name.Number == 0)
        {
            _part.Bytes(PieceFiles.AttachmentField, context.ReadAttachment());
        }

        while (source.Next() is { } piece)
        {
            _part.Message(PieceFiles.RecordField, piece.Span);
            if (_part.Length >= context.Options.PieceBytes)
            {
                return;
            }
        }

        Name = Name with { Kind = PieceKind.Base };
    }
}
