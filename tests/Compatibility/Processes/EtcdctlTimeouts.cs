namespace Keelson.Compatibility.Processes;

/// <summary>
/// Replaces etcdctl's default timeouts, which a machine that runs other suites beside this one can exceed. The dial
/// timeout of 2 s also covers the login (<c>newClient</c> in etcd's client/v3/client.go).
/// </summary>
internal static class EtcdctlTimeouts
{
    /// <summary>For a shell that starts with an empty environment.</summary>
    public const string DialSetting = $"{DialVariable}={Generous}";

    private const string DialVariable = "ETCDCTL_DIAL_TIMEOUT";
    private const string Generous = "30s";

    /// <summary>A command for several endpoints keeps its 5 s: some of them are often down on purpose.</summary>
    public static void Raise(IDictionary<string, string?> environment, IReadOnlyCollection<string> arguments)
    {
        Set("--dial-timeout", DialVariable);
        if (environment.TryGetValue("ETCDCTL_ENDPOINTS", out string? endpoints) && endpoints?.Contains(',') == false)
        {
            Set("--command-timeout", "ETCDCTL_COMMAND_TIMEOUT");
        }

        // etcdctl refuses a variable beside its flag.
        void Set(string flag, string variable)
        {
            if (!arguments.Any(argument => argument.StartsWith(flag, StringComparison.Ordinal)))
            {
                environment[variable] = Generous;
            }
        }
    }
}
