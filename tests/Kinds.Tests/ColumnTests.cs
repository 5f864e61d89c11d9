namespace Keelson.Kinds.Tests;

/// <summary>Goal: columns and selectable fields are generated as described, and errors name their line.</summary>
public sealed class ColumnTests
{
    private const string Functions = "global::Keelson.Objects.Columns";

    private static readonly string[] Types =
    [
        "type ObjectMeta", "  column Name: name format(name)", "    # How it is called.",
        "  column Created At: made date", "  1 name string", "  2 made time",
        "type Part", "  column Kind: PartText.Of(this)", "  1 size int32", "  2 names []string",
        "  3 amount quantity?", "  4 isOn bool",
        "kind Old olds", "  1 metadata ObjectMeta", "  2 title string",
    ];

    [TestCase("column Name", "row.Add(Metadata.Name);")]
    [TestCase("column Kind of part", $"row.Add({Functions}.PartText.Of(Part));")]
    [TestCase("column Size: part.size", "row.Add(Part.Size);")]
    [TestCase("column Size: other.size else(<none>)", "row.Add(Other?.Size, \"<none>\");")]
    [TestCase("column Size: other.size else(3)", "row.Add(Other?.Size ?? 3);")]
    [TestCase("column Amount: other.amount else(N/A)", "row.Add(Other?.Amount?.ToString() ?? \"N/A\");")]
    [TestCase("column Note: note else(<none>)", "row.Add(Note ?? \"<none>\");")]
    [TestCase("column Name: metadata.name else(-)", $"row.Add({Functions}.CellText.Or(Metadata.Name, \"-\"));")]
    [TestCase("column Age: A.Of(this,part.names,now)", $"row.Add({Functions}.A.Of(this, Part.Names, row.Now));")]
    public void Column_OfAKind_IsACell(string column, string code) =>
        Assert.That(Describe(column), Does.Contain(code));

    [TestCase("column Name", """new("Name", "string", "How it is called.") { Format = "name", IsWide = false },""")]
    [TestCase("column Created At*", """new("Created At", "date", "") { Format = "", IsWide = true },""")]
    public void Column_OfAKind_IsDefined(string column, string code) =>
        Assert.That(Describe(column), Does.Contain(code));

    [Test]
    public void Kind_WithoutColumns_HasTheUsualOnes() =>
        Assert.That(
            Describe("cluster"), Does.Contain("row.Add(Metadata.Name);").And.Contain("row.Add(Metadata.Made);"));

    /// <summary>The compiler reports a missing function at the line of the description.</summary>
    [Test]
    public void Cell_InGeneratedCode_KnowsItsDescription() =>
        Assert.That(
            Describe("column A: B.C(this)"),
            Does.Contain($"#line 3 \"small.kinds\"\nrow.Add({Functions}.B.C(this));"));

    [TestCase("select part.size", "new(\"part.size\", [\"part.size\"], \"0\")")]
    [TestCase("select on(part.isOn)", "new(\"on\", [\"part.isOn\"], \"false\")")]
    [TestCase("select name(note,metadata.name)", "new(\"name\", [\"note\", \"metadata.name\"], \"\")")]
    public void Select_OfAKind_IsAField(string select, string code) =>
        Assert.That(Describe(select), Does.Contain($"SelectableFields = [{code}],"));

    [Test]
    public void Select_OfAKindThatIsStoredAsAnother_HasThatOnesPaths() =>
        Assert.That(
            Describe("stored small/v1.Old", "select name(title)"), Does.Contain("new(\"name\", [\"title\"], \"\")"));

    [TestCase("column Size: part.width", "Thing has no field \"part.width\"")]
    [TestCase("column Size: part.names.size", "Thing has no field \"part.names.size\"")]
    [TestCase("column Size: A.Of(width)", "Thing has no field \"width\"")]
    [TestCase("column Size", "\"metadata\" describes no column \"Size\"")]
    [TestCase("column Size of width", "\"width\" describes no column \"Size\"")]
    [TestCase("select part.width", "Thing has no text, number or bool \"part.width\"")]
    [TestCase("select part.names", "Thing has no text, number or bool \"part.names\"")]
    public void Line_OfWhatIsNotThere_IsAFaultWithItsNumber(string line, string message)
    {
        DescriptionException? error = Assert.Throws<DescriptionException>(() => Describe(line));
        Assert.That((error!.Line, error.Message.StartsWith(message, StringComparison.Ordinal)), Is.EqualTo((3, true)));
    }

    [Test]
    public void Stored_AsNothing_IsAFault() =>
        Assert.That(() => Describe("stored Nothing"), Throws.TypeOf<DescriptionException>());

    private static string Describe(params string[] lines) => Generated.Code(
    [
        "kind Thing things", .. lines.Select(line => $"  {line}"), "  1 metadata ObjectMeta", "  2 part Part",
        "  3 other Part?", "  4 note string?", .. Types,
    ]);
}
