using System.Text.RegularExpressions;
using Keelson.Store.CatchUp;

namespace Keelson.Store.Tests.CatchUp;

/// <summary>The tables in docs/formats/catch-up.md must have the same offsets as the code.</summary>
public sealed class StateFormatTests
{
    private static readonly FormatDocument Document = FormatDocument.Read("catch-up.md");

    [Test]
    public void Place_Offsets_MatchTheDocument()
    {
        Dictionary<string, int> offsets = new()
        {
            ["LastMain"] = StatePosition.LastMainOffset,
            ["LastSub"] = StatePosition.LastSubOffset,
            ["CompactRevision"] = StatePosition.CompactRevisionOffset,
            ["BatchRevision"] = StatePosition.BatchRevisionOffset,
            ["BatchIndex"] = StatePosition.BatchIndexOffset,
            ["ChainHash"] = StatePosition.ChainHashOffset,
        };
        Assert.That(Document.Offsets("Place"), Is.EqualTo(offsets));
    }

    [Test]
    public void Piece_Offsets_MatchTheDocument()
    {
        Dictionary<string, int> offsets = Document.Offsets("Piece");
        Assert.That(offsets["Kind"], Is.EqualTo(StatePieceLayout.KindOffset));
        Assert.That(offsets["Detail"], Is.EqualTo(StatePieceLayout.DetailOffset));
        Assert.That(offsets["Compresses"], Is.EqualTo(StatePieceLayout.CompressesOffset));
        string rows = string.Join('\n', Document.Rows("Piece"));
        Assert.That(rows, Does.Contain(string.Join(
            ", ", Enum.GetValues<StatePieceKind>().Select(kind => $"{(int)kind} {kind}"))));
        foreach (AuxiliaryTree tree in Enum.GetValues<AuxiliaryTree>())
        {
            string name = Regex.Replace(tree.ToString(), "(?<=.)[A-Z]", " $0").ToLowerInvariant();
            Assert.That(rows, Does.Contain($"{(int)tree} {name}"));
        }
    }
}
