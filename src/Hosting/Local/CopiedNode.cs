using Keelson.Hosting.Text;

namespace Keelson.Hosting.Local;

/// <summary>
/// A node that has found another machine running under its name. It records that and stays stopped, because it would
/// otherwise take the name at the original's next reboot.
/// </summary>
internal static class CopiedNode
{
    public static string Describe(string node) =>
        $"another machine was running as the node {node}, so this one has stopped: its disk is probably a copy";

    public static string Advise(string directory) =>
        $"to make it a new node, run `keelson leave --force --data-dir {ShellLine.Of([directory])}`, and then the line "
        + "that `keelson token create` prints on a master, with a new --hostname-override. If the other machine is "
        + $"gone for good, delete {HintFile.Copy.PathIn(directory)} and start this one instead";
}
