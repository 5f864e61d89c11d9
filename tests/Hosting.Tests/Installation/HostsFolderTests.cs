using Keelson.Hosting.Nodes;

namespace Keelson.Hosting.Tests.Installation;

/// <summary>Goal: a node's hosts.toml files go with it, wherever it was told to write them.</summary>
internal sealed class HostsFolderTests : HostFixture
{
    [Test]
    public void OwnFiles_AreRemoved_WhenTheFolderChanges_AndAtTheEnd()
    {
        string data = Path.Combine(Root, "data");
        string[] folders = [Path.Combine(Root, "one"), Path.Combine(Root, "two")];
        foreach (string folder in folders)
        {
            new HostsFolder(data).MoveTo(folder, Assert.Fail);
            WriteHost(folder, "ours.test:5000", "# Written by keelson at each start, from its registry settings.");
            WriteHost(folder, "theirs.test", "[host]");
        }

        Assert.That(folders.Select(ListHosts), Is.EqualTo(["theirs.test", "ours.test:5000 theirs.test"]));
        new HostsFolder(data).RemoveFiles();
        Assert.That(folders.Select(ListHosts), Is.All.EqualTo("theirs.test"));
    }

    private static void WriteHost(string folder, string host, string text) =>
        File.WriteAllText($"{Directory.CreateDirectory(Path.Combine(folder, host)).FullName}/hosts.toml", text);

    private static string ListHosts(string folder) =>
        string.Join(' ', Directory.GetDirectories(folder).Select(Path.GetFileName).Order(StringComparer.Ordinal));
}
