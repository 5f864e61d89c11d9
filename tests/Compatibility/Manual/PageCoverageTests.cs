using System.Reflection;

namespace Keelson.Compatibility.Manual;

/// <summary>Goal: a command that is added to the manual needs a test that runs it.</summary>
[Category("Basic")]
public sealed class PageCoverageTests
{
    [Test]
    public void Commands_OfAllPages_AreFollowedByATest()
    {
        HashSet<(string, string)> followed =
        [
            .. from type in typeof(PageFixture).Assembly.GetTypes()
               from method in type.GetMethods()
               from follows in method.GetCustomAttributes<FollowsAttribute>()
               from command in follows.Commands
               select (follows.Page, command),
        ];
        Assert.That(
            ManualPage.All.SelectMany(static page => page.Commands.Select(command => (page.Name, command)))
                .Where(pair => !followed.Contains(pair)),
            Is.Empty);
    }
}
