using Keelson.StoreServer.Startup;
using Keelson.Tools.Processes;

namespace Keelson.Tools.Serving;

/// <summary>The last words of a master or an arbiter whose store member was removed.</summary>
internal static class Departure
{
    public static Task ReportAsync(string role, string directory) =>
        Console.Error.WriteLineAsync(string.Join('\n', [.. Systemd.NotifyLeft(), Explain(role, directory)]));

    /// <summary>One that a forced start has left out may have the last copy of writes, which a rejoin keeps.</summary>
    private static string Explain(string role, string directory) =>
        StartVerdict.Find(Path.Combine(directory, "store")) is { Case: StartCase.LeftOut } verdict
            ? verdict.Reason
            : $"this {role} has left its cluster; `keelson leave --force --data-dir {directory}` removes its keys and "
                + "data";
}
