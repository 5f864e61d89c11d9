namespace Keelson.Compatibility.Manual;

/// <summary>Goal: the commands for looking inside a store print what their page shows.</summary>
internal sealed class InspectingPageTests : PageFixture
{
    private const string Page = "docs/embedding/inspecting.md";

    [Test]
    [Follows(Page)]
    public void Keys_AreImportedShownAndCopied()
    {
        PageMachine machine = Boot();
        machine.Follow(ManualPage.Read(Page));
        Assert.That(machine.Run("keelson keys get other-store ships/beagle"), Is.EqualTo("at anchor\n"));
    }
}
