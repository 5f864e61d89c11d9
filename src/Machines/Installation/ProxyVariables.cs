using Keelson.Machines.Status;

namespace Keelson.Machines.Installation;

/// <summary>The HTTP proxy of a machine's service, which commands need to reach the masters as it does.</summary>
internal static class ProxyVariables
{
    public static IReadOnlyList<string> Names { get; } =
        ["HTTPS_PROXY", "https_proxy", "HTTP_PROXY", "http_proxy", "ALL_PROXY", "all_proxy", "NO_PROXY", "no_proxy"];

    /// <summary>systemd ignores the drop-ins of a unit that is not installed yet, so they are read here.</summary>
    public static bool IsInDropIn()
    {
        const string Folder = $"/etc/systemd/system/{ServiceStart.Unit}.d";
        return Directory.Exists(Folder) && Directory.GetFiles(Folder, "*.conf").Any(
            static file => File.ReadAllText(file).Contains("HTTPS_PROXY=", StringComparison.OrdinalIgnoreCase));
    }

    /// <summary>
    /// Gives this process the proxy of the one that runs over the directory, unless it has one. .NET reads the
    /// variables once, so this must come before the first connection.
    /// </summary>
    public static void Adopt(string directory)
    {
        if (!Directory.Exists(directory)
            || Names.Any(static name => Environment.GetEnvironmentVariable(name) is [_, ..]))
        {
            return;
        }

        foreach (string entry in ProcessSurvey.ReadEnvironment(directory))
        {
            if (entry.Split('=', 2) is [var name, var value] && Names.Contains(name))
            {
                Environment.SetEnvironmentVariable(name, value);
            }
        }
    }
}
