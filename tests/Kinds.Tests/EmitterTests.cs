namespace Keelson.Kinds.Tests;

/// <summary>Goal: each line of a description generates the intended C#.</summary>
public sealed class EmitterTests
{
    [TestCase("1 name string default(a)", "if (Name == \"\")\n{\nName = \"a\";\n}")]
    [TestCase("1 name string? default()", "Name ??= \"\";")]
    [TestCase("1 count int32 default(3)", "if (Count == 0)\n{\nCount = 3;\n}")]
    [TestCase("1 count int64? default(3)", "Count ??= 3;")]
    [TestCase("1 isOn bool? default(true)", "IsOn ??= true;")]
    [TestCase("1 names []string default(a)", "if (Names is not { Count: > 0 })\n{\nNames = [\"a\"];\n}")]
    [TestCase("1 part Part? default({})", "Part ??= new();\nPart?.SetDefaults();")]
    [TestCase("1 parts []Part", "foreach (global::Keelson.Objects.SmallV1.Part item in Parts)")]
    [TestCase("1 amounts map[string]quantity milli", "ResourceAmounts.RoundUpToMilli(Amounts);")]
    [TestCase("1 name string? off", "Name = null;")]
    [TestCase("1 names []string off", "Names = null;")]
    [TestCase("defaults ThingDefaults", "global::Keelson.Objects.Defaults.ThingDefaults.Apply(this);")]
    public void Default_InADescription_IsSet(string member, string code) =>
        Assert.That(
            Generated.Code("type Thing", $"  {member}", "type Part", "  1 size int32 default(1)"),
            Does.Contain("internal void SetDefaults()").And.Contain(code));

    [TestCase("1 name string! nonempty", "if (Name == \"\")\n{\nfaults.Required(path.Child(\"name\"), \"\");\n}")]
    [TestCase("1 name string? nonempty", "if (string.IsNullOrEmpty(Name))")]
    [TestCase("1 part Part? nonempty", "if (Part is null)")]
    [TestCase("1 names []string nonempty", "if (Names is not { Count: > 0 })")]
    [TestCase("1 name string enum(a,b)", "if (Name is not (\"\" or \"a\" or \"b\"))")]
    [TestCase("1 name string! enum(a,b)", "if (Name is not (\"a\" or \"b\"))")]
    [TestCase("1 name string? enum(a,b)", "if (Name is not (null or \"a\" or \"b\"))")]
    [TestCase("1 name string! enum(a,b)", "faults.NotSupported(path.Child(\"name\"), Name, \"a\", \"b\");")]
    [TestCase("1 count int32 min(1)", "if (Count is not 0 and (< 1))")]
    [TestCase("1 count int32! min(1) max(9)", "if (Count is < 1 or > 9)")]
    [TestCase("1 count int32? min(0)", "faults.Invalid(path.Child(\"count\"), Count.Value, "
        + "\"must be greater than or equal to 0\");")]
    [TestCase("1 count int32? positive", "\"must be greater than 0\"")]
    public void Check_InADescription_IsMade(string member, string code) =>
        Assert.That(
            Generated.Code("type Thing", $"  {member}", "type Part", "  1 size int32"),
            Does.Contain("internal void CheckFields(").And.Contain(code));

    [Test]
    public void Type_WithNothingToSetOrCheckBelow_HasNoMethodsForIt()
    {
        string code = Generated.Code("type Thing", "  1 part Part", "type Part", "  1 size int32", "  2 thing Thing?");
        Assert.That(code, Does.Not.Contain("SetDefaults").And.Not.Contain("CheckFields"));
    }

    [TestCase("1 part Part", true)]
    [TestCase("1 part Part unchecked", false)]
    public void Check_InAnObjectBelow_IsMadeUnlessItIsUnchecked(string member, bool isMade) =>
        Assert.That(
            Generated.Code("type Thing", $"  {member}", "type Part", "  1 size int32 min(1)")
                .Contains("Part.CheckFields(path.Child(\"part\"), faults);", StringComparison.Ordinal),
            Is.EqualTo(isMade));

    [TestCase("1 count int32 default(many)", "\"many\" can be no default of count")]
    [TestCase("1 part Part default({})", "\"{}\" can be no default of part")]
    [TestCase("1 names map[string]string default(a)", "\"a\" can be no default of names")]
    [TestCase("1 name string off", "name cannot be off: it is never absent")]
    [TestCase("1 count int32 enum(1,2)", "count cannot be checked so")]
    [TestCase("1 name string min(1)", "name cannot be checked so")]
    [TestCase("1 part Nothing", "no type \"Nothing\"")]
    public void Field_ThatCannotBeSo_IsAFaultWithItsLine(string member, string message)
    {
        DescriptionException? error = Assert.Throws<DescriptionException>(
            () => Generated.Code("type Thing", $"  {member}", "type Part", "  1 size int32"));
        Assert.That((error!.Line, error.Message.StartsWith(message, StringComparison.Ordinal)), Is.EqualTo((3, true)));
    }
}
