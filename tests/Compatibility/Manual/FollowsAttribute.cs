namespace Keelson.Compatibility.Manual;

/// <summary>The test runs every command of this page, or of these sections; it fails if it leaves one out.</summary>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true)]
internal sealed class FollowsAttribute(string page, params string[] sections) : Attribute
{
    public string Page => page;

    public IReadOnlyList<string> Sections => sections;

    public IEnumerable<string> Commands => sections.Length == 0
        ? ManualPage.Read(page).Commands
        : sections.SelectMany(heading => ManualPage.Read(page).Section(heading).Commands);
}
