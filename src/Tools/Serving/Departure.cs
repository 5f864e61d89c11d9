using Keelson.StoreServer.Startup;

namespace Keelson.Tools.Serving;

/// <summary>The last words of a master or an arbiter whose store member was removed.</summary>
internal static class Departure
{
    /// <summary>One that a forced start has left out may have the last copy of writes, which a rejoin keeps.</summary>
    public static string Explain(string role, string directory) =>
        StartVerdict.Find(Path.Combine(directory, "store")) is { Case: StartCase.LeftOut } verdict
            ? verdict.Reason
            : $"this {role} has left its cluster; `keelson leave --force --data-dir {directory}` removes its keys and "
                + "data";
}
