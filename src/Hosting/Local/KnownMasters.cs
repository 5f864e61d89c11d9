using System.Net;

namespace Keelson.Hosting.Local;

/// <summary>Where a node looks for its masters. The one at which it has joined may be down or long gone.</summary>
internal static class KnownMasters
{
    /// <summary>Those that people have named, as the value of <c>--server</c>.</summary>
    public static string ReadNamed(string directory, MachineFile node) =>
        string.Join(',', HintFile.Contacts.Read(directory).Union(node.Servers));

    /// <summary>Those that the node has discovered.</summary>
    public static IEnumerable<IPEndPoint> ReadLearned(string directory) =>
        HintFile.Masters.ReadEndPoints(directory).Where(static master => master.Port > 0);
}
