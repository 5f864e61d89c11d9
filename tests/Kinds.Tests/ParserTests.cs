using Keelson.Kinds.Model;
using Keelson.Kinds.Parsing;

namespace Keelson.Kinds.Tests;

/// <summary>Goal: errors in descriptions have a position and say what was expected.</summary>
public sealed class ParserTests
{
    [TestCase("  1 name string", 1, "expected a heading")]
    [TestCase("kind Pod", 1, "expected \"group NAME/VERSION\" first")]
    [TestCase("group core", 1, "expected \"group NAME/VERSION\"")]
    [TestCase("group core/v1|kind", 2, "expected \"group NAME/VERSION\"")]
    [TestCase("group core/v1|type A|  x", 3, "expected a field")]
    [TestCase("group core/v1|type A|  cluster", 3, "expected a field")]
    [TestCase("group core/v1|type A|  shape two", 3, "expected a field")]
    [TestCase("group core/v1|type A|  1 name", 3, "expected \"NUMBER NAME TYPE\"")]
    [TestCase("group core/v1|type A|  1x name string", 3, "expected \"NUMBER NAME TYPE\"")]
    [TestCase("group core/v1|type A|  1 name string|   # three spaces", 4, "expected a heading")]
    [TestCase("group core/v1|type A||  1 name string big", 4, "\"big\" says nothing about a field")]
    [TestCase("group core/v1|type A|  defaults B|    # about nothing", 4, "expected a heading")]
    [TestCase("group core/v1|type A|  select name", 3, "expected a field")]
    [TestCase("group core/v1|type A|  column", 3, "expected \"column NAME\"")]
    [TestCase("group core/v1|type A|  column Size: size big", 3, "expected \"column NAME\"")]
    [TestCase("group core/v1|type A|  column Size of spec of it", 3, "expected \"column NAME\"")]
    [TestCase("group core/v1|type A|  1 count int32 min(none)", 3, "\"none\" is no whole number")]
    public void Parse_Fault_NamesLineAndExpectation(string text, int line, string message)
    {
        DescriptionException? error =
            Assert.Throws<DescriptionException>(() => DescriptionParser.Parse("a.kinds", text.Split('|')));
        Assert.Multiple(() =>
        {
            Assert.That((error!.Path, error.Line), Is.EqualTo(("a.kinds", line)));
            Assert.That(error!.Message, Does.StartWith(message));
        });
    }

    [Test]
    public void Parse_Field_HasWhatItsLineSays()
    {
        DescribedField field = DescriptionParser.Parse(
            "a.kinds",
            [
                "group core/v1",
                "type A",
                "  3 policies []string! atomic default(Always) nonempty enum(Always,Never)",
                "    # What to do,",
                "    # and when.",
            ])[0].Fields[0];
        Assert.Multiple(() =>
        {
            Assert.That((field.Number, field.Name, field.Type), Is.EqualTo((3, "policies", "string")));
            Assert.That((field.Shape, field.Presence), Is.EqualTo((FieldShape.List, Presence.Always)));
            Assert.That((field.Default, field.Merging.IsAtomic), Is.EqualTo(("Always", true)));
            Assert.That(field.Checks.IsNeeded, Is.True);
            Assert.That(field.Checks.Allowed, Is.EqualTo(new[] { "Always", "Never" }));
            Assert.That(field.Documentation, Is.EqualTo("What to do, and when."));
        });
    }

    [Test]
    public void Parse_Column_HasWhatItsLineSays()
    {
        List<DescribedColumn> columns = DescriptionParser.Parse(
            "a.kinds",
            [
                "group core/v1",
                "type A",
                "  column Age",
                "  column Pod Images* of spec.template",
                "  column Port(s)*: status.ports integer else(<none>)",
                "    # Where it listens.",
                "  column Name: Text.Join(metadata,now) format(name)",
            ])[0].Columns;
        Assert.Multiple(() =>
        {
            Assert.That(columns.Select(column => (column.Name, column.IsWide, column.Owner)), Is.EqualTo(new[]
            {
                ("Age", false, "metadata"), ("Pod Images", true, "spec.template"), ("Port(s)", true, null),
                ("Name", false, null),
            }));
            Assert.That((columns[2].Type, columns[2].Absent), Is.EqualTo(("integer", "<none>")));
            Assert.That((columns[2].Function, columns[2].Paths), Is.EqualTo(((string?)null, new[] { "status.ports" })));
            Assert.That(columns[2].Documentation, Is.EqualTo("Where it listens."));
            Assert.That((columns[3].Function, columns[3].Format), Is.EqualTo(("Text.Join", "name")));
            Assert.That(columns[3].Paths, Is.EqualTo(new[] { "metadata", "now" }));
        });
    }

    [Test]
    public void Parse_Selectors_HaveTheirNamesAndPaths()
    {
        DescribedType kind = DescriptionParser.Parse(
            "a.kinds", ["group core/v1", "kind A as", "  select spec.name size(status.size,spec.size)"])[0];
        Assert.That(kind.Resource!.Selectable.Select(field => $"{field.Name}={string.Join('|', field.Paths)}"),
            Is.EqualTo(new[] { "spec.name=spec.name", "size=status.size|spec.size" }));
    }
}
