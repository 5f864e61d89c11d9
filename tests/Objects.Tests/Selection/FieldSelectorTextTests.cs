using Keelson.Objects.Selection;

namespace Keelson.Objects.Tests.Selection;

/// <summary>Goal: no term of a field selector is lost or read as another.</summary>
internal sealed class FieldSelectorTextTests
{
    [TestCase("cn=ann,ou=dev")]
    [TestCase("=")]
    [TestCase("a\\")]
    public void OfName_SelectsThatName(string name) => Assert.That(
        FieldSelectorText.Parse(FieldSelectorText.OfName(name)),
        Is.EqualTo(new[] { new FieldRequirement("metadata.name", name, IsEqual: true) }));

    [TestCase("a=b\\")]
    [TestCase("a=b,\\")]
    [TestCase("a=\\b")]
    [TestCase("a!==b")]
    public void Parse_WrongEscape_Throws(string text) =>
        Assert.That(() => FieldSelectorText.Parse(text), Throws.TypeOf<FormatException>());
}
